/** A browser may block its storage. The book then works as usual, but remembers nothing. */
type Kind = "localStorage" | "sessionStorage"

export function readStored(kind: Kind, key: string): string | undefined {
  try {
    return window[kind].getItem(key) ?? undefined
  } catch {
    return undefined
  }
}

export function store(kind: Kind, key: string, value: string): void {
  try {
    window[kind].setItem(key, value)
  } catch {
    // see above
  }
}
