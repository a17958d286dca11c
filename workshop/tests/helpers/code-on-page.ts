import { readFileSync } from "node:fs"
import { join } from "node:path"
import { expect } from "vitest"
import { courseRoot } from "../../lib/roots.ts"

/** The first block of code after a heading. */
export function codeOnPage(page: string, heading: string): string {
  const [, section = ""] = readFileSync(join(courseRoot, page), "utf8").split(`# ${heading}\n`)
  return /```ts\n([^]*?)```/.exec(section)?.[1] ?? expect.fail(`${page} has no code under "${heading}"`)
}
