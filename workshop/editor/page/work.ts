/**
 * Keeps the student's work in `localStorage`, with one item for each file that they have edited. An item is only a path
 * and a text, so every later release can read it.
 */
import { asShipped } from "../../course/editor-projects.ts"
import type { Texts } from "../protocol.ts"

const keyPrefix = "raft-workshop:"

const isSourceFile = (path: string): boolean => !path.startsWith(".workshop/")

interface WorkListener {
  /** Called with the paths of the source files that another tab has changed. */
  onForeignChange(paths: readonly string[]): void
  /** Called when this tab has stored an item. */
  onStored(path: string): void
}

export class Work {
  readonly #skeletons: Texts
  readonly #listener: WorkListener
  /** This tab's version of each item, by path. */
  readonly #items = new Map<string, string>()
  /**
   * The files that the browser has refused to store, each with the item that it had stored by then. They are tried
   * again with every change, unless another tab has stored a version of its own in the meantime.
   */
  readonly #unsaved = new Map<string, string | undefined>()

  readonly #isBlocked = storedItems() === undefined
  #hasAskedToPersist = false

  constructor(skeletons: Texts, listener: WorkListener) {
    this.#skeletons = skeletons
    this.#listener = listener
    this.#read()

    // A tab in the background may be frozen, and miss the event about a change. It must not overwrite that change
    // later.
    for (const event of ["storage", "pageshow", "focus"]) addEventListener(event, this.catchUp)
    document.addEventListener("visibilitychange", this.catchUp)
  }

  /** Takes over what has been stored by others than this tab. */
  readonly catchUp = (): void => {
    const before = this.sources
    this.#read()

    const changed = Object.keys({ ...before, ...this.sources }).filter((path) => this.text(path) !== before[path])
    if (changed.length > 0) this.#listener.onForeignChange(changed)
  }

  /** Whether the browser has stored every change to the code, and lets the page use its storage at all. */
  get isSaved(): boolean {
    return !this.#isBlocked && ![...this.#unsaved.keys()].some(isSourceFile)
  }

  /** The files in `.workshop/`, such as results and counterexamples. */
  get stateFiles(): Texts {
    return Object.fromEntries([...this.#items].filter(([path]) => !isSourceFile(path)))
  }

  get changedFiles(): Texts {
    const changed = [...this.#items].filter(([path, text]) => isSourceFile(path) && text !== asShipped)
    return Object.fromEntries(changed.toSorted(([a], [b]) => a.localeCompare(b)))
  }

  /** All source files as they are now. */
  get sources(): Texts {
    return { ...this.#skeletons, ...this.changedFiles }
  }

  text(path: string): string | undefined {
    const item = this.#items.get(path)
    return item === undefined || item === asShipped ? this.#skeletons[path] : item
  }

  write(path: string, text: string): void {
    this.#items.set(path, text === this.#skeletons[path] ? asShipped : text)
    for (const each of new Set([path, ...this.#unsaved.keys()])) this.#store(each)
    if (isSourceFile(path)) this.#askToPersist()
  }

  /**
   * A browser may delete a site's data to make room, unless it has agreed to keep it. Firefox asks the user, so this
   * waits until there is something to lose.
   */
  #askToPersist(): void {
    if (this.#hasAskedToPersist || !isSecureContext) return

    this.#hasAskedToPersist = true
    navigator.storage.persist().catch(() => undefined)
  }

  #store(path: string): void {
    const stored = storedItems()?.get(path)
    const isOvertaken = this.#unsaved.has(path) && stored !== undefined && stored !== this.#unsaved.get(path)
    if (isOvertaken) return

    try {
      storeItem(path, this.#items.get(path) ?? asShipped)
      this.#listener.onStored(path)
      this.#unsaved.delete(path)
    } catch {
      this.#unsaved.set(path, stored) // the storage is full or blocked
    }
  }

  /** Takes over what is stored. If an item has vanished, this tab has the only copy, and stores it again. */
  #read(): void {
    const stored = storedItems() ?? new Map<string, string>()

    for (const [path, item] of stored) {
      if (!this.#unsaved.has(path)) this.#items.set(path, item)
    }
    for (const path of this.#items.keys()) {
      if (!stored.has(path)) this.#store(path)
    }
  }
}

/** @throws if the storage is full or blocked */
export function storeItem(path: string, item: string): void {
  localStorage.setItem(keyPrefix + path, item)
}

/** The stored items by path, or `undefined` if the browser blocks its storage. */
export function storedItems(): ReadonlyMap<string, string> | undefined {
  try {
    const items = Object.entries<string>(localStorage).filter(([key]) => key.startsWith(keyPrefix))
    return new Map(items.map(([key, item]) => [key.slice(keyPrefix.length), item]))
  } catch {
    return undefined
  }
}
