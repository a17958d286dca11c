/** Puts markup into the page. */
import type { Markup } from "../markup.ts"

/** The markup that each element has now. */
const shown = new WeakMap<Element, string>()

/** The id of the animation frame in which an element's postponed update is tried again. */
const retries = new WeakMap<Element, number>()

/** Whether a key or pointer is down. `:active` is not enough: on a touch screen, it lasts well beyond the click. */
let isPressed = false
for (const type of ["pointerdown", "pointerup", "pointercancel", "keydown", "keyup"]) {
  addEventListener(type, () => (isPressed = type.endsWith("down")), { capture: true })
}

export function toText({ text }: Markup): string {
  return new DOMParser().parseFromString(text, "text/html").body.textContent
}

/** Replaces an element's content if it has changed. Preserves the focus and any open lists and menus. */
export function show(id: string, markup: Markup): void {
  const element = document.getElementById(id)
  if (!element) return

  cancelAnimationFrame(retries.get(element) ?? 0)
  if (shown.get(element) === markup.text) return

  // Replacing a button while it is pressed would lose the click.
  if (isPressed && element.querySelector("button:active")) {
    const retry = (): void => show(id, markup)
    retries.set(element, requestAnimationFrame(retry))
    return
  }

  shown.set(element, markup.text)
  replaceContent(element, markup)
}

function replaceContent(element: HTMLElement, markup: Markup): void {
  const active = document.activeElement
  const focused = active !== element && element.contains(active) ? active : null
  const isByKeyboard = focused?.matches(":focus-visible") ?? false

  const open = [...element.querySelectorAll("details[open] > summary")].map(nameOf)
  const popover = element.querySelector(":popover-open")?.id ?? ""

  element.innerHTML = markup.text

  if (popover !== "") document.getElementById(popover)?.showPopover()
  for (const summary of element.querySelectorAll("summary")) {
    if (open.includes(nameOf(summary))) summary.parentElement?.setAttribute("open", "")
  }

  if (focused) restoreFocus(element, focused, { preventScroll: !isByKeyboard })
}

/**
 * Gives the focus back to the same control. If that is gone, or was inside `data-once`, the focus goes to the
 * highlighted action or to `parent`. It never goes to whatever took the control's place, because one more Enter could
 * then crash a server.
 */
function restoreFocus(parent: HTMLElement, old: Element, options: FocusOptions): void {
  const controls = old.closest("[data-once]") ? [] : [...parent.querySelectorAll<HTMLElement>(old.localName)]
  const sameControl = controls.find((control) => nameOf(control) === nameOf(old))
  sameControl?.focus(options)

  // The highlighted action may be in a part of the page that is drawn after this one.
  queueMicrotask(() => {
    if (document.activeElement !== document.body) return

    const highlighted = [...document.querySelectorAll<HTMLElement>(".next, .suggested")]
    const next = highlighted.find((element) => element.checkVisibility())
    if (next) {
      next.focus(options)
    } else {
      parent.tabIndex = -1 // makes it focusable
      parent.focus(options)
    }
  })
}

/** Identifies an element across a redraw. */
const nameOf = ({ id, textContent }: Element): string => (id === "" ? textContent : id)
