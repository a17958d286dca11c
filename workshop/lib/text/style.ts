/** Formats text for the terminal: colours, icons, wrapping and counts. */
import { stripVTControlCharacters } from "#host/values"
import { colours, stdout } from "#host/terminal"
import { count, formatList } from "./list.ts"

/** The icons have different shapes, so they are also readable without colour. */
export const icon = {
  pass: colours.green("✔"),
  fail: colours.red("✘"),
  todo: colours.dim("·"),
  next: colours.cyan("▶"),
}

export const { bold, dim, red, green, yellow, cyan } = colours

const defaultColumns = 80
export const defaultRows = 24
const maxColumns = 110

/** The terminal's width, up to a limit, since long lines are hard to read. */
export function columns(): number {
  return Math.min(stdout().columns || defaultColumns, maxColumns)
}

/** Wraps text at `width` and indents all lines but the first. */
export function wrap(text: string, indent: number, width = columns()): string {
  const lines: string[] = []
  for (const paragraph of text.split("\n")) {
    let line = ""
    for (const word of paragraph.split(/ (?=\S)/)) {
      if (line !== "" && visibleLength(line) + visibleLength(word) + 1 > width - indent) {
        lines.push(line)
        line = word
      } else {
        line = line === "" ? word : `${line} ${word}`
      }
    }
    lines.push(line)
  }
  return lines.join("\n" + " ".repeat(indent))
}

export const formatWarning = (text: string): string => `${yellow("!")} ${wrap(text, 2)}`

function visibleLength(text: string): number {
  return stripVTControlCharacters(text).length
}

/** Truncates text to one line of at most `width` characters. */
export function clip(text: string, width: number): string {
  const line = text.replace(/\s+/g, (space) => (space.includes("\n") ? " " : space))
  return line.length > width ? line.slice(0, Math.max(0, width - 1)) + "…" : line
}

/** Escapes control characters, which could move the cursor or reverse the text. The text may come from a submission. */
export function oneLine(text: string): string {
  const hidden = /[\u0000-\u001f\u007f-\u009f\u2028-\u202e\u2066-\u2069]/g
  return text.replace(hidden, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`)
}

/** Returns an error's message, or any other thrown value as a string. */
export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error))

export const formatJson = (value: unknown): string => JSON.stringify(value, null, 2) + "\n"

export { count, formatList }

/** Lists the first five items and counts the rest, as in `a, b, c, d, e and 3 more`. */
export function formatSome(all: readonly string[]): string {
  const shown = all.slice(0, 5)
  const omitted = all.length - shown.length
  return formatList(omitted > 0 ? [...shown, `${omitted} more`] : shown)
}

/**
 * Wraps long lines for the terminal, with a hanging indent after the first word. Tables and output to a file are left
 * unchanged.
 */
export function wrapForTerminal(text: string): string {
  if (!stdout().isTTY) return text

  return text.replace(/^.+$/gm, (line) => {
    const isTableRow = line.includes("|")
    const firstWordWithSpaces = /^\s*\S*\s*/.exec(line)?.[0] ?? ""
    return isTableRow ? line : wrap(line, visibleLength(firstWordWithSpaces))
  })
}
