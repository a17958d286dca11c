/** The book's header, for the pages that are served beside it. Its styles are in `site-navigation.css`. */
import { courseTitle, navigationLinks, type NavigationLink, type SiteData } from "../navigation.ts"
import { isFramed, pageData } from "./common.ts"
import { ThemeSwitch } from "./theme-switch.tsx"

export function SiteNavigation({ current }: { readonly current: NavigationLink["text"] }) {
  if (isFramed) return null // the page around the frame has it

  return (
    <nav id="site" aria-label="The course">
      <a class="home" href="../">
        {courseTitle}
      </a>
      <button class="menu" popovertarget="site-links" aria-label="Menu">
        <svg viewBox="0 0 16 14" aria-hidden="true">
          <path d="M0 1h16M8 7h8M4 13h12" />
        </svg>
      </button>
      <div id="site-links" popover="auto">
        {navigationLinks(pageData as SiteData).map(({ text, path }) => (
          <a key={text} href={`../${path}`} aria-current={text === current ? "page" : undefined}>
            {text}
          </a>
        ))}
        <ThemeSwitch />
      </div>
    </nav>
  )
}
