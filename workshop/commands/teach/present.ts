import { join } from "node:path"
import { deckNames, slideFiles } from "../../classroom/slides/build.ts"
import { withCleanUp } from "../../lib/clean-up.ts"
import { writeFiles } from "../../lib/files.ts"
import { UsageError } from "../../course/stages.ts"
import { print } from "../../lib/text/output.ts"
import { bold, cyan, dim, formatList } from "../../lib/text/style.ts"
import { serve, type Place } from "../../web/http-server.ts"
import { staticLabFiles } from "../../web/page-files.ts"
import { openBrowser } from "../see/lab.ts"

/** `workshop present`: shows a day's slides in the browser until Ctrl-C, or saves them for students. */
export async function present(
  name: string,
  { open, save, ...place }: Place & { readonly open: boolean; readonly save?: string },
): Promise<void> {
  if (!deckNames().includes(name))
    throw new UsageError(`unknown slides "${name}"; available: ${formatList(deckNames())}`)
  const slides = save === undefined ? await slideFiles() : await slideFiles([name], false)
  const files = new Map([...slides, ...(await staticLabFiles())])
  const page = `slides/${name}.html`
  if (save !== undefined) {
    writeFiles(save, files)
    print(`${bold(join(save, page))} ${dim("(without notes)")}`)
    return
  }
  await withCleanUp(async (after) => {
    const address = (await serve(after, { files, place, preferredPort: 8030 })).address + page
    print(`${bold("Slides")} · ${name}\n${cyan(address)}`)
    const keys = "S opens the speaker view, F enters full screen, ? shows all keys."
    print(`${dim(`${keys} To print:`)} ${cyan(`${address}?view=print`)}\n${dim("Press Ctrl-C to stop.")}`)
    if (open) openBrowser(address)
    await new Promise(() => undefined)
  })
}
