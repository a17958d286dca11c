/** HTML that is safe to insert. All other values are escaped, because scenes may come from untrusted sources. */
export class Markup {
  readonly text: string
  constructor(text: string) {
    this.text = text
  }
}

type Part = Markup | string | number | false | null | undefined | readonly Part[]

export function html(strings: TemplateStringsArray, ...parts: readonly Part[]): Markup {
  return new Markup(strings.reduce((all, string, i) => all + render(parts[i - 1]) + string))
}

function render(part: Part): string {
  if (part instanceof Markup) return part.text
  if (part === false || part === null || part === undefined) return ""
  if (typeof part === "object") return part.map(render).join("")
  return String(part).replace(/[&<>"']/g, (each) => `&#${each.charCodeAt(0)};`)
}

export function toText({ text }: Markup): string {
  return new DOMParser().parseFromString(text, "text/html").body.textContent
}

/** Replaces an element's content if it has changed. Preserves the focus and any open lists and menus. */
export function show(id: string, markup: Markup): void {
  const element = document.getElementById(id)
  if (!element || shown.get(element) === markup.text) return
  if (element.querySelector("button:active")) return // replacing a button while it is pressed would lose the click
  shown.set(element, markup.text)
  const active = document.activeElement
  const controls = (): readonly HTMLElement[] => [
    ...element.querySelectorAll<HTMLElement>("button, select, input, summary"),
  ]
  const focusIndex = active instanceof HTMLElement ? controls().indexOf(active) : -1
  const open = element.querySelector("details")?.open ?? false
  const popover = element.querySelector(":popover-open")?.id ?? ""
  element.innerHTML = markup.text
  if (popover !== "") document.getElementById(popover)?.showPopover()
  if (open) element.querySelector("details")?.setAttribute("open", "")
  if (focusIndex === -1) return
  const now = controls()
  const same = now.find((each) => each.id !== "" && each.id === active?.id)
  ;(same ?? now[Math.min(focusIndex, now.length - 1)])?.focus()
}

const shown = new WeakMap<Element, string>()
