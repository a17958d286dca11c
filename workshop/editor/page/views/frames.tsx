/** The frames with the lesson, the lab and the game. A frame that is not shown stays loaded, and so keeps its place. */
import { useLayoutEffect, useRef } from "preact/hooks"
import { showInEditor, siteRoot } from "../adopt-lesson.ts"
import type { EditorSession, FramedPage, Pane, SessionProps } from "../editor-session.ts"

const titles: Readonly<Record<Pane, string>> = { lesson: "The lesson", lab: "The lab", game: "The game" }

export function Frames({ session }: SessionProps) {
  const { frames } = session.state

  return (
    <div id="frames">
      {(["lesson", "lab", "game"] as const).map((pane) => {
        const page = frames[pane]
        return page && <Frame key={pane} session={session} pane={pane} page={page} />
      })}
    </div>
  )
}

function Frame({ session, pane, page }: SessionProps & { readonly pane: Pane; readonly page: FramedPage }) {
  const holder = useRef<HTMLDivElement>(null)

  useLayoutEffect(() => {
    const url = new URL(page.address, siteRoot)
    const current = holder.current?.querySelector("iframe")?.contentWindow
    if (pane === "lesson" && current && scrollTo(current, url)) return

    // Each page gets a new frame. Navigating the old one would add a step to the browser's Back button.
    const frame = Object.assign(document.createElement("iframe"), { src: url.href, title: titles[pane] })
    frame.allow = "clipboard-write"
    if (pane !== "lesson") frame.onload = () => keepLinksInEditor(frame, session)
    holder.current?.replaceChildren(frame)
  }, [page])

  const isShown = session.state.pane === pane
  return <div ref={holder} class={isShown ? "frame" : "frame behind"} inert={!isShown} />
}

const withoutIndex = (path: string): string => path.replace(/index\.html$/, "")

/** @returns false if the frame has another page */
function scrollTo(frame: Window, { pathname, hash }: URL): boolean {
  if (withoutIndex(frame.location.pathname) !== withoutIndex(pathname)) return false

  const target = frame.document.getElementById(decodeURIComponent(hash.slice(1)))
  if (target) target.scrollIntoView()
  else frame.scrollTo(0, 0)
  return true
}

/** The lab and the game link to each other and to the lessons. Those pages have their own frames here. */
function keepLinksInEditor({ contentDocument: page }: HTMLIFrameElement, session: EditorSession): void {
  page?.addEventListener("click", (event) => {
    const link = (event.target as Element).closest<HTMLAnchorElement>("a[href]:not([download])")
    if (!link || withoutIndex(link.pathname) === withoutIndex(page.location.pathname)) return

    const isShown = link.href.startsWith(siteRoot) && showInEditor(link.href.slice(siteRoot.length), session)
    if (isShown) event.preventDefault()
    else link.target = "_blank"
  })
}
