import { join } from "node:path"
import { preview } from "vite"
import { buildSlides, deckNames } from "../classroom/slides/build.ts"
import { withCleanUp } from "../lib/clean-up.ts"
import { UsageError, scratch } from "../lib/stages.ts"
import { bold, cyan, dim, formatList } from "../lib/text/style.ts"
import { buildLab } from "../raft/lab/page-files.ts"

/** `workshop present`: shows a day's slides in the browser until Ctrl-C, or saves them for students. */
export async function present(
  name: string,
  { open, save }: { readonly open: boolean; readonly save?: string },
): Promise<void> {
  if (!deckNames().includes(name))
    throw new UsageError(`unknown slides "${name}"; available: ${formatList(deckNames())}`)
  if (save !== undefined) {
    await Promise.all([buildSlides(join(save, "slides"), [name], false), buildLab(join(save, "lab"))])
    process.stdout.write(`${bold(join(save, "slides", `${name}.html`))} ${dim("(without notes)")}\n`)
    return
  }
  const outDir = join(scratch, "present")
  await Promise.all([buildSlides(join(outDir, "slides")), buildLab(join(outDir, "lab"))])
  await withCleanUp(async (after) => {
    const server = await preview({
      configFile: false,
      root: outDir,
      build: { outDir },
      logLevel: "error",
      preview: {
        host: "127.0.0.1",
        port: 8030, // or the next free one
        open: open && `/slides/${name}.html`,
      },
    })
    after(() => server.close())
    const address = `${server.resolvedUrls?.local[0] ?? ""}slides/${name}.html`
    process.stdout.write(`${bold("Slides")} · ${name}\n${cyan(address)}\n`)
    process.stdout.write(`${dim("S opens the speaker's view, F fills the screen, ? shows all keys. To print:")} `)
    process.stdout.write(`${cyan(`${address}?view=print`)}\n${dim("Press Ctrl-C to stop.")}\n`)
    await new Promise(() => undefined)
  })
}
