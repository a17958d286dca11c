import { existsSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { folder, parseStage, root, UsageError, type Stage } from "./stages.ts"
import { memoize } from "./memoize.ts"

export interface Rule {
  readonly number: number
  /** The rule's text on one line, with Markdown removed. */
  readonly text: string
  readonly line: number
  /** Whether the rule starts a list. Markdown keeps only a list's first number and renumbers the rest. */
  readonly isFirst: boolean
  /** Whether it is optional: its section, or the rule itself, is marked with `_Further_`. */
  readonly isFurther: boolean
  /** Whether it is optional, but part of a core function: `_Further_ (in your …)`. Breaking such a rule does not fail the core. */
  readonly isInCore: boolean
}

export interface Hint {
  readonly title: string
  /** The group of checks that the hint is for, such as `4c`. */
  readonly group: string
  readonly body: string
}

export interface Spec {
  /** The README's path, relative to the root. */
  readonly path: string
  readonly firstStep: string
  readonly rules: readonly Rule[]
  /** Whether the core is one chapter of the student's choice. If so, the rules start with `_One chapter_`. */
  readonly isChoice: boolean
  readonly hints: readonly Hint[]
}

/** Hints have their own file so that students do not see them all when reading the README. */
export const hintsPath = (stage: Stage): string => `${folder("projects", stage)}/HINTS.md`

export const readSpec = memoize(parseSpec)

function parseSpec(stage: Stage): Spec {
  const path = `${folder("projects", stage)}/README.md`
  if (!existsSync(join(root, path))) {
    throw new UsageError(`${path} is missing: npx workshop reset ${stage.n} restores it`)
  }
  const read = (file: string): string => (existsSync(join(root, file)) ? readFileSync(join(root, file), "utf8") : "")
  const text = read(path)
  return {
    path,
    firstStep: (/^## First step\n([^]*?)^## /m.exec(text)?.[1] ?? "").trim(),
    rules: parseRules(text),
    isChoice: /^_One chapter/m.test(text),
    hints: parseHints(read(hintsPath(stage))),
  }
}

export const specOf = (n: number): Spec => readSpec(parseStage(String(n)))

export function parseRules(markdown: string): readonly Rule[] {
  const rules: (Rule & { text: string })[] = []
  let inRules = false
  let isFirst = true
  let isFurther = false
  for (const [index, line] of markdown.split("\n").entries()) {
    if (line.startsWith("## ")) inRules = /^## Rules\b/.test(line)
    if (!inRules) continue
    if (/^(### |_Further)/.test(line)) isFurther = line.startsWith("_")
    const item = /^(\d+)\. (.*)$/.exec(line)
    if (item) {
      const text = item[2] ?? ""
      const marked = isFurther || text.startsWith("_Further_")
      const isInCore = text.startsWith("_Further_ (in your ")
      rules.push({ number: Number(item[1]), text: plain(text), line: index + 1, isFirst, isFurther: marked, isInCore })
    }
    const last = rules.at(-1)
    if (!item && last && /^ {2,}\S/.test(line)) last.text += " " + plain(line.trim())
    if (line !== "") isFirst = !item && !line.startsWith("  ")
  }
  return rules
}

export function parseHints(markdown: string): readonly Hint[] {
  const folded = /<details>\s*<summary>([\s\S]*?)<\/summary>([\s\S]*?)<\/details>/g
  return [...markdown.matchAll(folded)].map(([, summary = "", body = ""]) => {
    const [, group = "", title = summary] = /^Hint \d+ \((\w+)\): (.*)$/.exec(plain(summary).trim()) ?? []
    return { title, group, body: body.trim() }
  })
}

function plain(markdown: string): string {
  return markdown.replaceAll("**", "").replace(/\[([^\]]*)\]\([^)]*\)/g, "$1")
}
