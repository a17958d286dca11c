/** Replaces text in a reference solution file. `find` must match exactly once. */
export interface Edit {
  /** Relative to `solutions/NN-name/`. Default: `index.ts`. */
  readonly file?: string
  readonly find: string
  readonly replace: string
  /** Where it is written down, such as `tests/04-the-log/bugs.diff:12: log-gap`. */
  readonly origin?: string
}

/** A correct alternative where the spec leaves a choice: the suite must pass. */
export interface Variant {
  /** Unique within its stage, e.g. `truncate-always`. */
  readonly id: string
  readonly what: string
  /** Why a variant is correct, or where a bug comes from. May be empty. */
  readonly why: string
  readonly edit: readonly Edit[]
  /** The line of its heading. */
  readonly line?: number
}

/** A planted bug: the suite must fail. */
export interface Bug extends Variant {
  /** The rules that it breaks. A check for one of them must fail: see `verify/catchers.ts`. */
  readonly breaks: readonly number[]
  /** Ids of bugs that were merged into this one. They are still accepted. */
  readonly aliases?: readonly string[]
  /** The number of servers needed to violate a property that the lab watches, if the bug can do so. */
  readonly unsafe?: number
  /** Why it limits a project's mark although it is not marked `unsafe`: see `verify/safety.ts`. */
  readonly limitsMark?: (typeof reasonsToLimit)[number]
}

const reasonsToLimit = ["endangers data", "endangers data in a rare run", "too broken to be judged safe"] as const

export function isNamed({ id, aliases = [] }: Pick<Bug, "id" | "aliases">, name: string): boolean {
  return id === name || aliases.includes(name)
}

/** Ends the message for an edit that was written for an older version of its file. */
export const staleAdvice = "If the file has changed, run npm run carry"

export function applyEdits(text: string, edits: readonly Edit[], where: string): string {
  return edits.reduce((edited, { find, replace, origin }) => {
    const matches = edited.split(find).length - 1
    if (matches === 1) return edited.replace(find, () => replace)
    const problem = `expected one match but found ${matches}: ${find.trim().split("\n")[0] ?? ""}`
    throw new Error(
      origin === undefined ? `${where}: ${problem}` : `${origin} does not fit ${where}: ${problem}. ${staleAdvice}`,
    )
  }, text)
}

/** `name [rules] file: what it does`. Variants have no rules. */
const heading = /^([a-z0-9]\S*)(?: \[([\d, ]+)\])?(?: ([\w/-]+\.ts):)? (.+)$/

export type Swap = (file: string, beside: string) => Pick<Edit, "find" | "replace">

interface Draft extends Variant {
  why: string
  readonly breaks: readonly number[]
  readonly edit: { readonly file: string; find: string; replace: string; readonly origin: string }[]
  aliases?: readonly string[]
  unsafe?: number
  limitsMark?: NonNullable<Bug["limitsMark"]>
}

/**
 * Parses `bugs.diff` and `variants.diff`; see docs/contributing/projects.md. `swap` handles `<< FILE` lines, which
 * replace a whole file.
 */
export function parseMutants(text: string, where: string, swap?: Swap): readonly Bug[] {
  const mutants: Draft[] = []
  for (const [i, line] of text.split("\n").entries()) {
    const [, id, rules = "", file = "index.ts", what] = heading.exec(line) ?? []
    const mutant = mutants.at(-1)
    const edit = mutant?.edit.at(-1)
    const reason = reasonsToLimit.find((each) => line === `# ${each}`)
    const blank = (name: string) => ({
      file: name,
      find: "",
      replace: "",
      origin: `${where}:${i + 1}: ${id ?? mutant?.id ?? ""}`,
    })
    if (id !== undefined && what !== undefined) {
      const breaks = rules === "" ? [] : rules.split(",").map(Number)
      mutants.push({ id, what, why: "", breaks, edit: [blank(file)], line: i + 1 })
    } else if (line === "") {
      continue
    } else if (!mutant || !edit) {
      throw new Error(`${where}:${i + 1}: expected "name [rules] what it does"`)
    } else if (/^# unsafe with \d+ servers$/.test(line)) {
      mutant.unsafe = Number(line.split(" ")[3])
    } else if (reason !== undefined) {
      mutant.limitsMark = reason
    } else if (line.startsWith("# also known as ")) {
      mutant.aliases = line.slice(16).split(", ")
    } else if (line.startsWith("# ")) {
      mutant.why = `${mutant.why} ${line.slice(2)}`.trim()
    } else if (line.startsWith("@@ ")) {
      mutant.edit.push(blank(line.slice(3)))
    } else if (swap && line.startsWith("<< ")) {
      Object.assign(edit, swap(edit.file, line.slice(3)))
    } else if (!/^[-+ ]/.test(line)) {
      throw new Error(`${where}:${i + 1}: expected a line with - or +`)
    } else {
      if (!line.startsWith("+")) edit.find += `${line.slice(1)}\n`
      if (!line.startsWith("-")) edit.replace += `${line.slice(1)}\n`
    }
  }
  return mutants
}
