/**
 * Parses and applies the mutants for mutation testing. A mutant is a small change to a reference solution. It is either
 * a planted bug, which the suite must catch, or a correct variant, which the suite must accept.
 */

import { UsageError } from "../../lib/usage-error.ts"

/** Replaces text in a reference solution file. `find` must match exactly once. */
export interface Edit {
  /** Relative to `solutions/NN-name/`. Default: `index.ts`. */
  readonly file?: string
  readonly find: string
  readonly replace: string
  /** Where the edit is defined, such as `tests/04-the-log/verification/bugs.diff:12: log-gap`. */
  readonly origin?: string
}

/** A correct alternative where the spec leaves a choice: the suite must pass. */
export interface Variant {
  /** Unique within its project, e.g. `truncate-always`. */
  readonly id: string
  readonly description: string
  /** Why a variant is correct, or where a bug comes from. May be empty. */
  readonly why: string
  readonly edits: readonly Edit[]
  /** Set if a variant relies on Raft's invariants, and may do anything with an input that breaks them. */
  readonly isShortcut?: true
  /** The number of the line in the `.diff` file that has the mutant's heading. */
  readonly line?: number
}

/** A planted bug: the suite must fail. */
export interface Bug extends Variant {
  /** The rules that it breaks. A test for one of them must fail: see `teach/verify/catchers.ts`. */
  readonly breaks: readonly number[]
  /** Set if the bug can violate a safety property that the lab checks. It is the number of servers needed for that. */
  readonly unsafe?: number
  /**
   * The label that `bugs.diff` gives to a bug that is not `unsafe`, but must still fail a safety test. Failing a safety
   * test caps a student's score for the project.
   */
  readonly scoreCapReason?: (typeof scoreCapReasons)[number]
}

const scoreCapReasons = ["endangers data", "endangers data in a rare run", "too broken to be judged safe"] as const

/** Ends the message for an edit that does not fit its file. `teach/verify/change-problems.ts` finds the reason. */
export const staleAdvice = "To see why, run npx workshop verify"

export const countMatches = (text: string, find: string): number => text.split(find).length - 1

export function applyEdits(text: string, edits: readonly Edit[], where: string): string {
  let edited = text
  for (const edit of edits) edited = applyEdit(edited, edit, where)
  return edited
}

function applyEdit(text: string, { find, replace, origin }: Edit, where: string): string {
  const matches = countMatches(text, find)
  if (matches === 1) return text.replace(find, () => replace) // a function, so that `$` has no special meaning

  const [firstLine = ""] = find.trim().split("\n")
  const problem = `expected one match but found ${matches}: ${firstLine}`
  throw new Error(
    origin === undefined ? `${where}: ${problem}` : `${origin} does not fit ${where}: ${problem}. ${staleAdvice}`,
  )
}

/**
 * Matches a mutant's heading, which has the form `id [rules] file: description`. The file is optional, and a variant
 * has no rules.
 */
const heading = /^([a-z0-9]\S*)(?: \[([\d, ]+)\])?(?: ([\w/-]+\.ts):)? (.+)$/

/** Returns an edit that replaces all of `file` with a file that lies beside the diff. */
export type ReplaceWholeFile = (file: string, beside: string) => Pick<Edit, "find" | "replace">

/** A mutant that is still being parsed, and whose fields can therefore change. */
interface Draft extends Variant {
  why: string
  readonly breaks: readonly number[]
  readonly edits: { readonly file: string; find: string; replace: string; readonly origin: string }[]
  isShortcut?: true
  unsafe?: number
  scoreCapReason?: NonNullable<Bug["scoreCapReason"]>
}

/**
 * Parses `bugs.diff` and `variants.diff`; see docs/contributing/projects.md. `replaceWholeFile` handles `<< FILE`
 * lines, which replace a whole file.
 */
export function parseMutants(text: string, where: string, replaceWholeFile?: ReplaceWholeFile): readonly Bug[] {
  const mutants: Draft[] = []

  for (const [i, line] of text.split("\n").entries()) {
    if (line === "") continue

    const location = `${where}:${i + 1}`
    const [, id, rules = "", file = "index.ts", description] = heading.exec(line) ?? []
    if (id !== undefined && description !== undefined) {
      const breaks = rules === "" ? [] : rules.split(",").map(Number)
      mutants.push({ id, description, why: "", breaks, edits: [emptyEdit(file, location, id)], line: i + 1 })
    } else {
      addBodyLine(mutants.at(-1), line, location, replaceWholeFile)
    }
  }

  const unanchored = mutants.flatMap(({ edits }) => edits).find(({ find, replace }) => find === "" && replace !== "")
  if (unanchored) {
    throw new UsageError(
      `${unanchored.origin} only adds lines. To say where they go, add a line of the file, with a space in front`,
    )
  }

  return mutants
}

const emptyEdit = (file: string, location: string, id: string) => ({
  file,
  find: "",
  replace: "",
  origin: `${location}: ${id}`,
})

/** Adds a line below a heading to that heading's mutant. */
function addBodyLine(
  mutant: Draft | undefined,
  line: string,
  location: string,
  replaceWholeFile: ReplaceWholeFile | undefined,
): void {
  const edit = mutant?.edits.at(-1)
  if (!mutant || !edit) throw new UsageError(`${location}: expected "name [rules] what it does"`)

  if (line.startsWith("# ")) {
    addComment(mutant, line.slice("# ".length))
  } else if (line.startsWith("@@ ")) {
    mutant.edits.push(emptyEdit(line.slice("@@ ".length), location, mutant.id))
  } else if (replaceWholeFile && line.startsWith("<< ")) {
    Object.assign(edit, replaceWholeFile(edit.file, line.slice("<< ".length)))
  } else if (/^[-+ ]/.test(line)) {
    if (!line.startsWith("+")) edit.find += `${line.slice(1)}\n`
    if (!line.startsWith("-")) edit.replace += `${line.slice(1)}\n`
  } else {
    throw new UsageError(`${location}: expected a line that begins with -, + or a space`)
  }
}

/**
 * Records a `# …` line. It is either a label that tools read, such as "unsafe with 3 servers", or a part of the
 * mutant's explanation.
 */
function addComment(mutant: Draft, comment: string): void {
  const servers = /^unsafe with (\d+) servers$/.exec(comment)?.[1]
  const reason = scoreCapReasons.find((known) => known === comment)

  if (servers !== undefined) mutant.unsafe = Number(servers)
  else if (reason !== undefined) mutant.scoreCapReason = reason
  else if (comment === "a shortcut") mutant.isShortcut = true
  else mutant.why = `${mutant.why} ${comment}`.trim()
}
