/** What the game, the lab, the traffic light and the live cluster share: data, theme, and requests to the server. */
import { surroundingEditor } from "./editor-frame.ts"
import { allowTranslation } from "./translation.ts"

/** The data that `pageFiles` has embedded in the page. */
export const pageData: unknown = JSON.parse(document.getElementById("data")?.textContent ?? "{}")

/** Whether this page is shown in a frame, on the site or on a slide. */
export const isFramed = self !== top

/** Set if this page is in one of the editor's frames. "Your Raft" is then the code in that editor. */
export const editor = surroundingEditor()

/** Whether this page is in a frame on a page of the book, such as the game on the front page. */
export const isEmbedded = isFramed && !editor

document.body.classList.toggle("framed", isEmbedded)
document.body.classList.toggle("in-editor", editor !== undefined)

const themeKey = "vitepress-theme-appearance"

/** Follows the built site's light/dark switch. Default: the system setting. */
function applyTheme(): void {
  const chosen = readTheme()
  document.documentElement.style.colorScheme = chosen === "light" || chosen === "dark" ? chosen : ""
}

function readTheme(): string | null {
  try {
    return localStorage.getItem(themeKey)
  } catch {
    return null // the browser blocks storage
  }
}

export const systemDarkTheme = matchMedia("(prefers-color-scheme: dark)")

export function isDarkTheme(): boolean {
  const chosen = document.documentElement.style.colorScheme
  return chosen === "" ? systemDarkTheme.matches : chosen === "dark"
}

export function switchTheme(): void {
  const theme = isDarkTheme() ? "light" : "dark"
  document.documentElement.style.colorScheme = theme

  try {
    localStorage.setItem(themeKey, theme)
  } catch {
    // the choice lasts only as long as this page
  }
}

addEventListener("storage", applyTheme) // the light/dark switch is in another frame
applyTheme()

export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error))

/** For a button that turns into its opposite, as Stop does into Start. A double click would undo itself. */
export function onFirstClick(act: () => Promise<void>): (event: MouseEvent) => void {
  return ({ detail: clicks }) => {
    if (clicks <= 1) void act()
  }
}

/** Removes "Loading …" from `index.html`, and returns the element into which a page renders itself. */
export function clearPage(): HTMLElement {
  const page = document.getElementById("page")
  if (!page) throw new Error("index.html has no element #page")

  page.replaceChildren()
  allowTranslation(page)
  return page
}

export const serverHasStopped =
  "The server has stopped. Run npx workshop book, lab or play again. If it uses the same port, this page will reconnect."

/**
 * Sends a request to the local HTTP backend, and returns its response.
 * @throws Error with the backend's message
 */
export async function post(request: unknown): Promise<unknown> {
  const response = await fetch("api", { method: "POST", body: JSON.stringify(request) }).catch(() => null)
  if (!response) throw new Error(serverHasStopped)

  if (!response.ok) throw new Error(await response.text())
  return await response.json()
}

/**
 * Sends a request about the student's own code: to the editor if this page is in one, and otherwise to the backend.
 * @throws Error with the message of either
 */
export async function postAboutOwnCode(request: unknown): Promise<unknown> {
  if (!editor) return await post(request)

  const answer = await editor.answer(request)
  if ("error" in answer) throw new Error(answer.error)
  return structuredClone(answer.response) // its arrays and objects must be this window's own
}

/**
 * Calls `listener` whenever the backend may answer differently: after a file is saved, when the connection is lost or
 * is back, and when the tab becomes visible again.
 *
 * A browser opens only six connections to a host, and listening takes one. So hidden tabs and the book's iframes do
 * not listen, or a few of them would keep every other page from loading.
 */
export function onSave(listener: () => void): void {
  editor?.onChange(listener)
  if (isFramed) return

  let events = document.hidden ? undefined : listenForSaves(listener)
  document.addEventListener("visibilitychange", () => {
    events?.close()
    if (document.hidden) return

    events = listenForSaves(listener)
    events.onopen = listener
  })
}

function listenForSaves(listener: () => void): EventSource {
  const events = new EventSource("events")
  events.onmessage = listener

  // The browser tries again every few seconds, and reports each failure.
  function onLost(): void {
    events.onerror = null
    events.onopen = () => {
      events.onerror = onLost
      listener()
    }
    listener()
  }

  events.onerror = onLost
  return events
}
