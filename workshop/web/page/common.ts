/** What the game, the lab, the traffic light and the live cluster share: data, theme, and requests to the server. */

/** The data that `pageFiles` has embedded in the page. */
export const pageData: unknown = JSON.parse(document.getElementById("data")?.textContent ?? "{}")

/** Whether this page is shown in a frame, on the site or on a slide. */
export const isFramed = self !== top

document.body.classList.toggle("framed", isFramed)

const themeKey = "vitepress-theme-appearance"

/** Follows the built site's light/dark switch. Default: the system setting. */
function applyTheme(): void {
  const chosen = localStorage.getItem(themeKey)
  document.documentElement.style.colorScheme = chosen === "light" || chosen === "dark" ? chosen : ""
}

export function switchTheme(): void {
  const chosen = document.documentElement.style.colorScheme
  const isDark = chosen === "" ? matchMedia("(prefers-color-scheme: dark)").matches : chosen === "dark"
  localStorage.setItem(themeKey, isDark ? "light" : "dark")
  applyTheme()
}

addEventListener("storage", applyTheme) // the light/dark switch is in another frame
applyTheme()

export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error))

/** Removes "Loading …" from `index.html`, and returns the element into which a page renders itself. */
export function clearPage(): HTMLElement {
  const page = document.getElementById("page")
  if (!page) throw new Error("index.html has no element #page")

  page.replaceChildren()
  return page
}

/**
 * Sends a request to the local HTTP backend, and returns its response.
 * @throws Error with the backend's message
 */
export async function post(request: unknown): Promise<unknown> {
  const response = await fetch("api", { method: "POST", body: JSON.stringify(request) }).catch(() => null)
  if (!response) {
    throw new Error(
      "The server has stopped. Run npx workshop book, lab or play again. If it uses the same port, this page will reconnect.",
    )
  }

  if (!response.ok) throw new Error(await response.text())
  return await response.json()
}

/**
 * Calls `listener` whenever the student's code may have changed: after a file is saved, after reconnecting to the
 * backend, and when the tab becomes visible again.
 *
 * A browser opens only six connections to a host, and listening takes one. So hidden tabs and the book's iframes do
 * not listen, or a few of them would keep every other page from loading.
 */
export function onSave(listener: () => void): void {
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
  events.onerror = () => {
    events.onopen = listener
  }
  return events
}
