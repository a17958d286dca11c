/**
 * Keeps a frame for each lesson, the lab and the game. A frame is loaded only once, so it needs no network afterwards,
 * and stays where its reader has left it.
 */
import { data } from "../data.ts"
import type { Loader } from "./loader.ts"
import { WrongAnswer } from "../../download-problems.ts"

/** The front page's URL. */
export const siteRoot = new URL("../", location.href).href

export type Pane = "lesson" | "lab" | "game"

/** A page to show. Each request gets a new object, so that asking for the same address again has an effect. */
export interface FramedPage {
  /** Relative to the front page. */
  readonly address: string
}

/** An address without its fragment, in the form that `data.framedPages` has. */
export const pathOf = (address: string): string => address.replace(/(index\.html)?(#.*)?$/, "")

/** A frame does not say whether its connection is slow or lost, so each attempt gets more time than the last. */
const timeoutMsFor = (attempt: number): number => Math.min(attempt, 6) * 30_000

export class Frames {
  /** The element that has all the frames. The view must put it into the page only once, since that reloads them. */
  readonly element = document.createElement("div")

  readonly #loader: Loader
  /** By path. */
  readonly #frames = new Map<string, Promise<HTMLIFrameElement>>()
  readonly #onStarted = new WeakMap<Element, (ready: Promise<unknown>) => void>()
  readonly #opened = new WeakSet<FramedPage>()
  #wanted: FramedPage | undefined

  constructor(loader: Loader) {
    this.#loader = loader
  }

  async loadAll(): Promise<void> {
    for (const path of data.framedPages) await this.#load(path)
  }

  /** @param ready  settles when the page has everything else that it may ever need */
  markStarted(page: Document, ready: Promise<unknown> = Promise.resolve()): void {
    const frame = page.defaultView?.frameElement
    if (frame) this.#onStarted.get(frame)?.(ready)
  }

  async show(pane: Pane, page: FramedPage): Promise<void> {
    this.#wanted = page
    const path = pathOf(page.address)
    const title = `The ${pane}`

    for (const other of this.element.querySelectorAll("iframe")) {
      if (other.name !== path) hide(other)
      if (other.title === title) other.title = other.name
    }

    const frame = await this.#load(path)
    if (this.#wanted !== page || !frame.contentWindow) return
    Object.assign(frame, { title, inert: false })
    frame.style.removeProperty("width")

    if (this.#opened.has(page)) return
    this.#opened.add(page)

    const { hash } = new URL(page.address, siteRoot)
    if (pane === "lesson") scrollToFragment(frame.contentWindow, hash)
    else openFragment(frame.contentWindow, hash)
  }

  #load(path: string): Promise<HTMLIFrameElement> {
    const frame = this.#frames.get(path) ?? this.#loader.loadPage(path, (attempt) => this.#create(path, attempt))
    this.#frames.set(path, frame)
    return frame
  }

  async #create(path: string, attempt: number): Promise<HTMLIFrameElement> {
    const frame = document.createElement("iframe")
    Object.assign(frame, { src: siteRoot + path, name: path, title: path, allow: "clipboard-write" })

    const ready = new Promise((resolve, reject) => {
      const giveUp = (): void => reject(new Error(`${path} has not loaded`))
      setTimeout(giveUp, timeoutMsFor(attempt))
      this.#onStarted.set(frame, (rest) => void rest.then(resolve, reject))

      // A browser reports no error for a frame. It loads an error page, whose document this page may not read.
      frame.onload = () => {
        if (!frame.contentDocument) return giveUp()

        const status = statusOf(frame)
        if (status >= 400) reject(new WrongAnswer(path, status))
      }
    })
    this.element.append(frame)
    hide(frame)

    try {
      await ready
      if (!hasStyles(frame)) throw new Error(`the stylesheet of ${path} has not loaded`)
      return frame
    } catch (error) {
      frame.remove()
      throw error
    }
  }
}

/** The HTTP status of a frame's page, or 0 if the browser does not tell it. */
function statusOf({ contentWindow }: HTMLIFrameElement): number {
  const [entry] = contentWindow?.performance.getEntriesByType("navigation") ?? []
  return entry && "responseStatus" in entry ? Number(entry.responseStatus) : 0
}

/** A hidden frame keeps its width, so that moving the splitter does not lay out all lessons again. */
function hide(frame: HTMLIFrameElement): void {
  frame.style.width = getComputedStyle(frame).width
  frame.inert = true
}

/** Every page's stylesheet has the site's colours. */
function hasStyles({ contentDocument: page }: HTMLIFrameElement): boolean {
  return page !== null && getComputedStyle(page.documentElement).getPropertyValue("--paper") !== ""
}

function scrollToFragment(frame: Window, hash: string): void {
  // The frame may just have got another width. `keepReadingPosition` must see that first, or it would undo the scroll.
  frame.dispatchEvent(new Event("resize"))

  const target = frame.document.getElementById(decodeURIComponent(hash.slice(1)))
  if (target) target.scrollIntoView()
  else frame.scrollTo(0, 0)
}

/** Unlike setting `location.hash`, this also works for the same fragment again, and adds no step to the history. */
function openFragment(frame: Window, hash: string): void {
  frame.history.replaceState(null, "", frame.location.pathname + hash)
  frame.dispatchEvent(new Event("hashchange"))
}
