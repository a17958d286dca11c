/** Provided. Holds the active faults of one kind. They may overlap and may end in any order. */
export class ActiveFaults<T> {
  #items: readonly { readonly value: T }[] = []

  get values(): readonly T[] {
    return this.#items.map(({ value }) => value)
  }

  /** @returns a function that removes only this value */
  add(value: T): () => void {
    const item = { value }
    this.#items = [...this.#items, item]
    return () => {
      this.#items = this.#items.filter((each) => each !== item)
    }
  }
}
