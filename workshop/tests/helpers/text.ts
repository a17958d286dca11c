/** Helpers for finding things in source code and in a command's output. */
import { stripVTControlCharacters } from "node:util"

/** Returns the number of the first line that contains `part`, counting from 1, or 0 if there is none. */
export function lineNumberOf(text: string, part: string): number {
  return text.split("\n").findIndex((line) => line.includes(part)) + 1
}

/** Replaces each run of whitespace with one space, so that a test does not depend on where lines are wrapped. */
export function unwrap(text: string): string {
  return text.replace(/\s+/g, " ")
}

/** Removes the progress lines of a command that took long, since they depend on how busy the machine is. */
export function withoutProgress(text: string): string {
  return text.replace(/^… .*\n/gm, "")
}

/** Returns a pattern for a text that matches all these parts in order, with anything between them. */
export function inOrder(...parts: readonly RegExp[]): RegExp {
  return new RegExp(parts.map(({ source }) => source).join("[^]*"))
}

/**
 * Replaces the first match in a fixture, as `String.replace` does.
 * @throws if there is none, since the test would then try something other than what it says
 */
export function replaced(text: string, find: string | RegExp, replacement: string): string {
  const isFound = typeof find === "string" ? text.includes(find) : text.search(find) >= 0
  if (!isFound) throw new Error(`the text to be edited does not contain ${String(find)}`)
  return text.replace(find, replacement)
}

/** Puts an expression in place of the call `notImplemented("name", …)`. In the expression, `$&` is that call. */
export function withStubFilled(skeleton: string, name: string, expression: string): string {
  const calls = skeleton.match(/notImplemented\(\s*"[^"]*",\s*"[^"]*",?\s*\)/g)
  const call = calls?.find((each) => each.includes(`"${name}"`))
  if (call === undefined) throw new Error(`the skeleton has no stub for ${name}`)
  return skeleton.replace(call, expression)
}

/** Returns printed text as a snapshot shows it, without colours. */
export function screen(printed: string | readonly string[]): string {
  return stripVTControlCharacters([printed].flat().join("\n")).trimEnd()
}

/** Matches what a console or a cluster prints about a new leader, and captures the term. */
export const becameLeader = /\bleader in term (\d+)/

/** The Markdown below a `##` heading, up to the next one. */
export function sectionOf(text: string, heading: string): string {
  const [, afterHeading = ""] = text.split(`\n## ${heading}\n`)
  const [section = ""] = afterHeading.split("\n## ")
  return section
}
