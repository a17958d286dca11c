/** The command `workshop play`, which opens the game Break Raft in the browser. */
import { kit } from "../../../course/sealed/kit-info.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import { bold } from "../../../lib/text/style.ts"
import { guide } from "../../../game/guide.ts"
import { findLevel, levels, numberOf } from "../../../game/levels/index.ts"
import { gamePage } from "../../../game/backend.ts"
import { serveCourse, type ServeOptions } from "../../../book/server.tsx"
import { newScene } from "../../../raft/scenes/scene.ts"
import { servePage, type PageCommandOptions } from "../../../web/serve-page.ts"

/** `workshop play`: serves the game, and the lab in which a game can be opened. Runs until Ctrl-C. */
export async function play(name: string | undefined, options: PageCommandOptions & ServeOptions): Promise<void> {
  const level = name === undefined ? undefined : requireLevel(name)
  const page = level ? `${gamePage}#${level.id}` : gamePage
  if (kit?.suites === false) {
    throw new UsageError(
      `the game needs Rafts with planted bugs, and this kit has none: they are part of the suites, which your instructor keeps. Play it on your course's website for students, at lab/${page}. Your instructor has the site's address`,
    )
  }

  await servePage(options.open, async (after) => {
    const frontPage = await serveCourse(after, options, { scene: newScene(3) })
    const subtitle = level ? ` · ${level.title}` : ""
    return { address: `${frontPage}lab/${page}`, heading: bold("Break Raft") + subtitle }
  })
}

function requireLevel(name: string) {
  const level = name === guide.id ? guide : findLevel(name)
  if (!level) throw new UsageError(`${name}: no such level. Expected a number or a name:\n${formatLevels()}`)
  return level
}

function formatLevels(): string {
  const numbered = levels.map((level) => `  ${String(numberOf(level)).padStart(2)}  ${level.id}`)
  return [`      ${guide.id}`, ...numbered].join("\n")
}
