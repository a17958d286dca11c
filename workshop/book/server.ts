/** Serves the book, with the lab and the game in its folder `lab/`, as on the website. */
import { setTimeout as wait } from "node:timers/promises"
import { gameOnServer, gamePage } from "../game/server.ts"
import { staticCrossingFiles } from "../lab/lab-files.ts"
import { serveLab, type Lab } from "../lab/lab-server.ts"
import type { After } from "../lib/clean-up.ts"
import { messageOf } from "../lib/text/style.ts"
import { UsageError } from "../lib/usage-error.ts"
import type { FindFile, ListenOptions } from "../web/http-server.ts"
import { formatDocument, html, type Markup } from "../web/markup.ts"
import { currentBook, type Book } from "./build.ts"

/**
 * @param book  by default, it is built when a reader first asks for it, so that the lab and the game start at once
 * @returns the front page's URL
 */
export async function serveCourse(after: After, listenOptions: ListenOptions, lab: Lab, book?: Book): Promise<string> {
  let building = book && Promise.resolve(book)

  const find: FindFile = async (path) => {
    if (path.startsWith("lab/")) return await findBesideLab(path.slice("lab/".length))

    const deck = /^slides\/([\w-]+)\.html$/.exec(path)?.[1]
    if (deck !== undefined) {
      return formatNotice("Slides", html`To show them, run <code>npx workshop present ${deck}</code>`)
    }

    // Only a page is worth a build. Browsers also ask for icons and the like.
    if (path.endsWith(".html")) building ??= currentBook()
    return building && (await findInBook(building, path))
  }

  return await serveLab(after, listenOptions, lab, { ...(await gameOnServer()), find })
}

/** What the book links to in `lab/`, and the lab's server does not have. */
const findBesideLab: FindFile = async (name) => {
  if (name === "traffic-light.html" || name === "crossing.js") return await findInCrossing(name)
  if (name !== gamePage) return undefined

  return formatNotice(
    "The game is on your course's website",
    html`It needs the planted bugs, which this kit does not have. Your instructor has the site's address.`,
  )
}

/** Project 2's page embeds the reference traffic light and one with a planted bug. A kit may lack either. */
const findInCrossing: FindFile = async (name) => {
  try {
    return (await staticCrossingFiles()).get(name)
  } catch (error) {
    if (!(error instanceof UsageError)) throw error

    return formatNotice(
      "The reference traffic light is not in this kit",
      html`Once you have written yours, see it with <code>npx workshop lab traffic-light</code>`,
    )
  }
}

/** How long a request waits for the build before it gets a page that says so, in milliseconds. */
const maxBuildWaitMs = 1000

async function findInBook(building: Promise<Book>, path: string): ReturnType<FindFile> {
  try {
    const book = await Promise.race([building, wait(maxBuildWaitMs, undefined, { ref: false })])
    if (book) return book.files.get(path)
  } catch (error) {
    return formatNotice("The book could not be built", html`${messageOf(error)}`)
  }

  const text = html`This takes about half a minute, and happens again only when its pages change.<br /><progress></progress>`
  // A <meta> refresh does nothing if the address has a fragment.
  const reload = html`<script>
    setTimeout(() => location.reload(), 1000)
  </script>`
  return formatNotice("Building the book …", text, reload)
}

function formatNotice(title: string, text: Markup, head?: Markup): string {
  const body = html`<main>
    <h2>${title}</h2>
    <p>${text}</p>
  </main>`
  return formatDocument(title, html`<link rel="stylesheet" href="/lab/lab.css" />${head}`, body)
}
