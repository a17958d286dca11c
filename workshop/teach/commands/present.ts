/** The command `workshop present`. `teach/slides/` builds the slides that it shows. */
import { join } from "node:path"
import { deckNames, slideFiles } from "../slides/build.tsx"
import { writeFiles } from "../../lib/files.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { print } from "../../lib/text/output.ts"
import { bold, cyan, dim, formatList } from "../../lib/text/style.ts"
import { serve } from "../../pages/shared/http-server.ts"
import { staticLabFiles } from "../../pages/lab/lab-files.ts"
import { servePage, type PageCommandOptions } from "../../pages/shared/serve-page.ts"

/** `workshop present`: shows a day's slides in the browser until Ctrl-C, or saves them for students. */
export async function present(
  deck: string,
  { open, save, ...listenOptions }: PageCommandOptions & { readonly save?: string },
): Promise<void> {
  const name = deck.replace(/^(?:day ?)?0*(\d+)$/i, "day-$1") // "2", "02" and "Day 2" all mean day-2
  if (!deckNames().includes(name)) {
    throw new UsageError(`unknown slides "${deck}"; available: ${formatList(deckNames())}`)
  }

  const slides = save === undefined ? await slideFiles() : await slideFiles([name], false)
  const files = new Map([...slides, ...(await staticLabFiles())])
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
