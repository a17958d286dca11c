/** The book's header, for the pages that are served beside it. Its styles are in `site-header.css`. */
import { html } from "../markup.ts"
import { courseTitle, navigation } from "../navigation.ts"
import { isFramed, onClick, switchTheme } from "./common.ts"
import { show } from "./show.ts"

export function showSiteHeader(current: (typeof navigation)[number]["text"]): void {
  if (isFramed) return // the page around the frame has it

  const links = navigation.map(
    ({ text, path }) => html`<a href="../${path}" ${text === current && html`aria-current="page"`}>${text}</a>`,
  )

  show(
    "site",
    html`<a class="home" href="../">${courseTitle}</a>
      <button class="menu" popovertarget="site-links" aria-label="Menu">
        <svg viewBox="0 0 16 14" aria-hidden="true"><path d="M0 1h16M8 7h8M4 13h12" /></svg>
      </button>
      <div id="site-links" popover>
        ${links}
        <button data-theme aria-label="Switch between light and dark"><span></span></button>
      </div>`,
  )
  onClick("theme", switchTheme)
}
