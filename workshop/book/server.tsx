/**
 * The local HTTP server for the book. It also serves the lab and the game in the folder `lab/`, and the editor, as the
 * public website does.
 */
import { setTimeout as wait } from "node:timers/promises"
import type { ComponentChildren } from "preact"
import { gameBackend, gamePage } from "../game/backend.ts"
import { staticCrossingFiles } from "../lab/lab-files.ts"
import type { Lab } from "../lab/backend.ts"
import { serveLab } from "../lab/lab-server.ts"
import type { After } from "../lib/clean-up.ts"
import { messageOf } from "../lib/text/style.ts"
import { formatDocument, Styles } from "../web/document.tsx"
import type { FindFile, ListenOptions } from "../web/http-server.ts"
import { sharedFile, standaloneStyles } from "../web/page-files.ts"
import { currentBook, type Book } from "./build.ts"
import { findInEditor } from "./editor.ts"

/**
 * Serves the book, the lab and the game.
 * @param book  the built book. By default, it is built when a reader first asks for a page, so that the lab and the
 *   game start at once
 * @returns the front page's URL
 */
export async function serveCourse(after: After, listenOptions: ListenOptions, lab: Lab, book?: Book): Promise<string> {
  let building = book && Promise.resolve(book)

  const find: FindFile = async (path) => {
    if (path.startsWith("lab/")) return await findBesideLab(path.slice("lab/".length))
    if (path.startsWith("editor/")) return await findInEditor(path)

    const deck = /^slides\/([\w-]+)\.html$/.exec(path)?.[1]
    if (deck !== undefined) {
      return formatNotice(
        "Slides",
        <>
          To show them, run <code>npx workshop present {deck}</code>
        </>,
      )
    }

    // Only a request for a page starts a build. Browsers also ask for icons and similar files.
    if (path.endsWith(".html")) building ??= currentBook()
    return building && (await findInBook(building, path))
  }

  return await serveLab(after, listenOptions, lab, { ...(await gameBackend()), find })
}

/**
 * Finds the files in `lab/` that the book links to but the lab does not serve: the traffic light, and a notice for a
 * missing game.
 */
const findBesideLab: FindFile = async (name) => {
  const isOfTrafficLight = ["traffic-light.html", "crossing.js", "crossing.css"].includes(name)
  if (isOfTrafficLight) return (await staticCrossingFiles()).get(name)
  if (name !== gamePage) return undefined

  return formatNotice(
    "The game is on your course's website",
    "It needs the planted bugs, which this kit does not have. Your instructor has the site's address.",
  )
}

/** How long a request waits for the build before it gets a page that says so, in milliseconds. */
const maxBuildWaitMs = 1000

async function findInBook(building: Promise<Book>, path: string): ReturnType<FindFile> {
  try {
    const book = await Promise.race([building, wait(maxBuildWaitMs, undefined, { ref: false })])
    if (book) return book.files.get(path)
  } catch (error) {
    return formatNotice("The book could not be built", messageOf(error))
  }

  const text = (
    <>
      This takes about half a minute, and happens again only when its pages change.
      <br />
      <progress />
    </>
  )
  // The page reloads by script, because a <meta> refresh does nothing if the URL has a fragment.
  const reload = <script dangerouslySetInnerHTML={{ __html: "setTimeout(() => location.reload(), 1000)" }} />
  return formatNotice("Building the book …", text, reload)
}

function formatNotice(title: string, text: ComponentChildren, script?: ComponentChildren): string {
  const head = (
    <>
      <Styles css={standaloneStyles() + sharedFile("frame.css")} />
      {script}
    </>
  )
  const body = (
    <main>
      <h2>{title}</h2>
      <p>{text}</p>
    </main>
  )
  return formatDocument({ title, head, body })
}
