/**
 * Keeps the student's work in `localStorage`, with one item for each file that they have edited. An item is
 * only a path and a text, so every later release can read it.
 */
import type { Texts } from "../protocol.ts"

const keyPrefix = "raft-workshop:"

const isSourceFile = (path: string): boolean => !path.startsWith(".workshop/")

export class Work {
  readonly #skeletons: Texts
  readonly #texts = new Map<string, string>()
  /** The files that the browser has refused to store. They are tried again with every change. */
  readonly #unsaved = new Set<string>()
  #canRead = true

  /** @param onForeignChange  called after another tab has changed the code */
  constructor(skeletons: Texts, onForeignChange: () => void) {
    this.#skeletons = skeletons
    this.#read()

    const catchUp = (): void => {
      const before = JSON.stringify(this.changedFiles)
      this.#read()
      if (JSON.stringify(this.changedFiles) !== before) onForeignChange()
    }

    // A tab in the background may be frozen, and miss the event about a change. It must not overwrite that change
    // later.
    for (const event of ["storage", "pageshow", "focus"]) addEventListener(event, catchUp)
    document.addEventListener("visibilitychange", catchUp)
  }

  /** Whether the browser has stored every change to the code, and can store the next. */
  get isSaved(): boolean {
    return this.#canRead && ![...this.#unsaved].some(isSourceFile)
  }

  /** The edited source files, and the files in `.workshop/`. */
  get allFiles(): Texts {
    return Object.fromEntries(this.#texts)
  }

  get changedFiles(): Texts {
    const changed = [...this.#texts].filter(([path, text]) => isSourceFile(path) && text !== this.#skeletons[path])
    return Object.fromEntries(changed.toSorted(([a], [b]) => a.localeCompare(b)))
  }

  /** All source files as they are now. */
  get sources(): Texts {
    return { ...this.#skeletons, ...this.changedFiles }
  }

  text(path: string): string | undefined {
    return this.#texts.get(path) ?? this.#skeletons[path]
  }

  write(path: string, text: string): void {
    this.#texts.set(path, text)
    this.#unsaved.add(path)
    for (const each of this.#unsaved) this.#store(each)
  }

  #store(path: string): void {
    try {
      localStorage.setItem(keyPrefix + path, this.#texts.get(path) ?? "")
      this.#unsaved.delete(path)
    } catch {
      // the storage is full or blocked, and `isSaved` says so
    }
  }

  /** Takes over what is stored. No item is ever removed, so if one has vanished, this tab has the only copy. */
  #read(): void {
    let stored: ReadonlyMap<string, string>
    try {
      const items = Object.entries<string>(localStorage).filter(([key]) => key.startsWith(keyPrefix))
      stored = new Map(items.map(([key, text]) => [key.slice(keyPrefix.length), text]))
    } catch {
      this.#canRead = false
      return
    }

    for (const [path, text] of stored) {
      if (!this.#unsaved.has(path)) this.#texts.set(path, text)
    }

    for (const [path, text] of this.#texts) {
      if (!stored.has(path)) this.write(path, text)
    }
  }
}
