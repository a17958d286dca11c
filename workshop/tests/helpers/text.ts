/** Helpers for finding things in source code and in a command's output. */

/** Returns the number of the first line that contains `part`, counting from 1, or 0 if there is none. */
export function lineNumberOf(text: string, part: string): number {
  return text.split("\n").findIndex((line) => line.includes(part)) + 1
}

/** Replaces each run of whitespace with one space, so that a test does not depend on where lines are wrapped. */
export function unwrap(text: string): string {
  return text.replace(/\s+/g, " ")
}

/** Returns a pattern for a text that matches all these parts in order, with anything between them. */
export function inOrder(...parts: readonly RegExp[]): RegExp {
  return new RegExp(parts.map(({ source }) => source).join("[^]*"))
}
