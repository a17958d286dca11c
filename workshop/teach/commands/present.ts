/** The command `workshop present`. `teach/slides/` builds the slides that it shows. */
import { join } from "node:path"
import { slideFiles } from "../slides/build.tsx"
import { deckNames, partNames } from "../slides/decks.ts"
import { writeFiles } from "../../lib/files.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { print } from "../../lib/text/output.ts"
import { bold, cyan, dim } from "../../lib/text/style.ts"
import { serve } from "../../web/http-server.ts"
import { servePage, type PageCommandOptions } from "../../web/serve-page.ts"

/** `workshop present`: shows a talk or a day's slides in the browser until Ctrl-C, or saves them for students. */
export async function present(
  deck: string,
  { open, save, ...listenOptions }: PageCommandOptions & { readonly save?: string },
): Promise<void> {
  const name = standardName(deck)
  const isKnown = deckNames().includes(name) || partNames().includes(name)
  if (!isKnown) throw new UsageError(`unknown slides "${deck}"; available:\n${choices}`)

  const files = await slideFiles([name], { hasNotes: save === undefined })
  const page = `slides/${name}.html`

  if (save !== undefined) {
    writeFiles(save, files)
    print(`${bold(join(save, page))} ${dim("(without notes)")}`)
    return
  }

  await servePage(open, async (after) => {
    const address = (await serve(after, { files, listenOptions, preferredPort: 8030 })).address + page
    const keys = dim("S opens the speaker view, F enters full screen, ? shows all keys. To print:")
    const printAddress = `${address}?view=print`
    return { address, heading: `${bold("Slides")} · ${name}`, help: `${keys} ${cyan(printAddress)}` }
  })
}

const choices = `  project-1 to project-11            a project's talk
  project-6-before, project-6-after  one part of such a talk
  introduction, tla                  the other two talks
  day-0 to day-4, or 0 to 4          a day of the workshop
  handouts`

/** "2", "02" and "Day 2" all mean `day-2`, and "Project 06 before" means `project-6-before`. */
function standardName(deck: string): string {
  const words = deck.toLowerCase().match(/[a-z]+|[1-9]\d*|0(?!\d)/g) ?? []
  return words.join("-").replace(/^\d+$/, "day-$&")
}
