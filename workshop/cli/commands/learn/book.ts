/** The command `workshop book`, which shows the course's pages in the browser. */
import { builderFor, ServedBook } from "../../../book/served-book.ts"
import { serveCourse, type ServeOptions } from "../../../book/server.tsx"
import { bookSources } from "../../../book/sources.ts"
import { folder, titleOf } from "../../../course/stages.ts"
import { print, withElapsedTime } from "../../../lib/text/output.ts"
import { bold, cyan } from "../../../lib/text/style.ts"
import { newScene } from "../../../raft/scenes/scene.ts"
import { hasStartedNothing, namedStage } from "../../../test-runner/progress/progress.ts"
import { requireFreePort } from "../../../web/http-server.ts"
import { servePage, type PageCommandOptions } from "../../../web/serve-page.ts"

/** `workshop book`: serves the course's pages, the game and the lab. Runs until Ctrl-C. */
export async function book(
  projectArgument: string | undefined,
  options: PageCommandOptions & ServeOptions,
): Promise<void> {
  const stage = namedStage(projectArgument)
  await requireFreePort(options.port) // before the student has waited for a build

  const builder = builderFor(bookSources())
  if (!builder.saved) print("Building your lesson. The rest of the book follows while you read, and is then kept.")

  const served = new ServedBook(builder)
  await withElapsedTime("building", served.find(`${folder("projects", stage)}/index.html`))

  await servePage(options.open, async (after) => {
    const frontPage = await serveCourse(after, options, { scene: newScene(3) }, served)

    const help = ["Leave this running, and use another terminal for your work."]
    if (hasStartedNothing()) {
      help.unshift(`New to Raft? Begin with the introduction: ${cyan(`${frontPage}docs/learn/introduction.html`)}`)
    }

    return {
      address: `${frontPage}${folder("projects", stage)}/`,
      heading: `${bold("The book")} · ${titleOf(stage)}`,
      help: help.join("\n"),
    }
  })
}
