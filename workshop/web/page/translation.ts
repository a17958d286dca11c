/**
 * Keeps a page up to date while the browser translates it. Chrome's translator replaces each text node with a `<font>`
 * element. Preact would go on writing to the old nodes, and the reader would see "0 of 57 tests pass" for ever.
 */
import { isValidElement, options, toChildArray, type ComponentChildren, type VNode } from "preact"

/** Once a translator has changed the page, an element is replaced whenever its text changes, and translated anew. */
export function allowTranslation(page: HTMLElement): void {
  const observer = new MutationObserver(() => {
    if (!page.querySelector("font")) return

    observer.disconnect()
    options.vnode = keyByText
  })
  observer.observe(page, { childList: true, subtree: true })
}

function keyByText(vnode: VNode): void {
  if (typeof vnode.type !== "string") return

  const text = ownText(vnode.props.children)
  if (text !== "") vnode.key = `${String(vnode.key)} ${text}`
}

/** The text that is not inside a further element. A component such as `Prose` gets its text as the prop `text`. */
function ownText(children: ComponentChildren): string {
  const texts = toChildArray(children).map((child) => {
    if (!isValidElement(child)) return String(child)
    if (typeof child.type === "string") return ""
    return "text" in child.props ? String(child.props.text) : ownText(child.props.children)
  })
  return texts.join("")
}
