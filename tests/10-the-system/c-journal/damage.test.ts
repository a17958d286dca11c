/**
 * Tests that a damaged journal is refused (rule 17), and that an opened journal is safely on the disk (rule 43). The
 * format is the student's choice, so the tests let the journal write its lines, and then corrupt them.
 */
import { test, TestFailure, group, assertTrue, rethrow, assertEqual, show } from "#suite"
import type { RaftNode } from "../../../projects/03-planning/contract.ts"
import { server } from "../../support/raft/build.ts"
import type { Disk } from "../../support/disk/disk.ts"
import {
  append,
  both,
  crashesOf,
  fileName,
  statesAfter,
  isRestored,
  newTerm,
  openIn,
  comparedFieldsOf,
  replaceEntries,
  states,
  folderName,
} from "../support/journal/journals.ts"

/**
 * The voters that get votes, and the command, have no digits. So every number in a journal's line is a term, an index
 * or the like, which the tests can replace.
 */
const voters = ["n1", "left", "right"]
const command = "SET key value"

const saved = statesAfter(
  [
    ...Array.from({ length: 9 }, (_, i) => newTerm(21 + i, { votedFor: "left" })),
    append(...Array<string>(6).fill(command)),
    // The log is now shorter than it once was.
    both(newTerm(30, { votedFor: "left" }), replaceEntries({ afterIndex: 2, commands: [command] })),
    // This save changes every field.
    both(newTerm(40, { votedFor: "right" }), replaceEntries({ afterIndex: 1, commands: [command, command] })),
    newTerm(41),
  ],
  server("n1", { voters }),
)

const [before = server("n1"), after = before] = saved.slice(-3)
const crashes = crashesOf(saved)

/** The number of the save that changes the term, the vote and the log at once. One more save follows it. */
const saveOfAllFields = 12

group("10c", "The journal", { timeFactor: 3 }, () => {
  test(
    "10c.21",
    "a line that is not in the journal's format is an error; the file is left unchanged",
    { rules: [17] },
    () => {
      const lines = linesOf(textAfter(saveOfAllFields + 1))
      for (const at of [0, lines.length - 3, lines.length - 1]) {
        const line = lines[at] ?? ""
        for (const other of notInFormat(line, lines)) {
          for (const torn of ["", line.slice(0, 5)]) {
            const ending = torn === "" ? "" : "; a torn line is at the end"
            const scenario = `line ${at + 1} of ${lines.length} is replaced by ${show(other)}${ending}`
            const node = openDamaged(textOf(lines.with(at, other)) + torn, { first: at + 1, last: at + 1 }, scenario)
            assertTrue(node === null, { scenario, expected: "an error", got: "none" })
          }
        }
      }

      const scenario = "the file is not a journal, and has no line ending"
      assertRefusedOrUnchanged(openDamaged("some other file", null, scenario), server("n1", { voters }), scenario)
    },
  )

  test("10c.22", "a line with a missing field or an impossible value is an error", { rules: [17] }, () => {
    forEachLine((line, open) => {
      const json = tryParseJson(line)
      const variants = json === undefined ? [] : corruptedCopies(json)
      for (const { value, missing } of variants) {
        const { node, scenario } = open(JSON.stringify(value))
        const isOptionalField = node && missing !== undefined && omits(missing, node)
        if (!isOptionalField) assertRefusedOrUnchanged(node, after, scenario)
      }

      for (const { number, replacedBy } of numbersIn(line)) {
        for (const other of [`"${number}"`, "-2", "1.5", "null"]) {
          const { node, scenario } = open(replacedBy(other))
          assertRefusedOrUnchanged(node, after, scenario)
        }
      }
    })
  })

  test("10c.23", "a line whose entries do not fit onto the log is an error", { rules: [17] }, () => {
    forEachLine((line, open) => {
      for (const { replacedBy } of numbersIn(line)) {
        // Replacing a number may give another valid line, so a different node is no failure. But if two different
        // numbers give the same node, the journal has accepted one that was out of range.
        const seen: { readonly node: RaftNode; readonly number: number }[] = []
        for (const other of [1, 2, 3, 4, 5, 6, 0, 99]) {
          const { node, scenario } = open(replacedBy(String(other)))
          if (!node || isRestored(node, after)) continue

          const duplicate = seen.find((earlier) => isRestored(node, earlier.node))
          const got = `the same node as with ${duplicate?.number} in place of ${other}`
          assertTrue(!duplicate, { scenario: `the log has 3 entries; ${scenario}`, expected: "an error", got })
          seen.push({ node, number: other })
        }
      }
    })
  })

  // In these crashes, a file can also lose its name, unless the folder has been fsynced.
  const crashesThatLoseNames = crashesOf(states.slice(0, 4), { zeros: false, names: true })

  test("10c.24", "a new journal's name is fsynced to disk, not only its contents", { rules: [43] }, () => {
    crashesThatLoseNames.afterEachSave("the power fails")
    crashesThatLoseNames.crashInFirstOpen()
  })

  test(
    "10c.25",
    "after a process is killed, no later crash loses what the next process has read",
    { rules: [43] },
    () => {
      crashesThatLoseNames.killThenCrash()
    },
  )
})

const diskWith = (text: string): Disk => crashes.disk(new Map([[fileName, Buffer.from(text)]]))
const textOn = (disk: Disk): string => Buffer.from(disk.files.get(fileName) ?? []).toString()
const textAfter = (count: number): string => textOn(crashes.disk(crashes.filesAfter(count)))
const linesOf = (text: string): readonly string[] => text.split("\n").slice(0, -1)
const textOf = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join("")

/** Returns texts to put in the place of `line`, none of which is a line of the format that `lines` are in. */
function notInFormat(line: string, lines: readonly string[]): readonly string[] {
  const overwritten = ["#".repeat(12) + line.slice(12), "\0".repeat(line.length)]
  const foreign = ["", "null", "true", '"text"', "[true]", '{"other":true}']

  // In plain text, such as `vote left`, a line that is shorter or longer may be just as valid.
  const isJsonStructure = tryParseJson(line) instanceof Object
  const resized = isJsonStructure ? [line.slice(0, line.length / 2), `\0${line}`, `${line}\0`, line + line] : []

  // A format may end a save with an empty line, or give `null` a line of its own.
  return [...overwritten, ...resized, ...foreign].filter((text) => !lines.includes(text))
}

interface LineRange {
  readonly first: number
  readonly last: number
}

/**
 * Opens a damaged journal. Returns the restored node, or null if the journal is refused as rule 17 requires.
 * @param lines  the line numbers that the error may mention
 */
function openDamaged(text: string, lines: LineRange | null, scenario: string): RaftNode | null {
  const disk = diskWith(text)
  try {
    return openIn(disk.open(), "n1", voters).node
  } catch (failure) {
    if (!(failure instanceof TestFailure)) throw failure
    const { kind, summary } = failure.failure
    assertTrue(kind !== "type-mismatch", { scenario, expected: "an error", got: `a result: ${summary}` })
    if (kind !== "threw" || !(failure.cause instanceof Error)) return rethrow(failure, scenario)

    const { message } = failure.cause
    const numbers = (message.replaceAll(fileName, "").match(/\d+/g) ?? []).map(Number)
    const hasLine = !lines || numbers.some((number) => number >= lines.first && number <= lines.last)
    const andLine = lines ? ` and line ${lines.first}` : ""
    const expected = `an error that mentions ${folderName}, ${fileName}${andLine}`
    assertTrue(message.includes(folderName) && message.includes(fileName) && hasLine, {
      scenario,
      expected,
      got: message,
    })

    assertEqual(textOn(disk), text, `${scenario}\nthe file, which must not change if opening it fails`)
    return null
  }
}

/** Fails unless the journal was refused, or the damage made no difference. */
function assertRefusedOrUnchanged(node: RaftNode | null, right: RaftNode, scenario: string): void {
  if (node && !isRestored(node, right)) {
    assertTrue(false, { scenario, expected: "an error", got: `a different node: ${show(comparedFieldsOf(node))}` })
  }
}

/** Opens the journal with `other` in place of one line. `node` is null if the journal is refused. */
type OpenWithLine = (other: string) => { readonly node: RaftNode | null; readonly scenario: string }

/** Calls `body` for each line of the save that changes every field (`saveOfAllFields`). */
function forEachLine(body: (line: string, open: OpenWithLine) => void): void {
  const start = linesOf(textAfter(saveOfAllFields - 1)).length
  const lines = linesOf(textAfter(saveOfAllFields))
  const nextSave = textOf(linesOf(textAfter(saveOfAllFields + 1)).slice(lines.length))

  for (const [at, line] of lines.entries()) {
    if (at < start) continue
    body(line, (other) => {
      const scenario = `line ${at + 1} of ${lines.length} is changed from\n${line}\nto\n${other}`
      const text = textOf(lines.with(at, other))
      const range = { first: at + 1, last: lines.length }
      const node = openDamaged(text, range, scenario)

      if (!node) {
        const followed = `${scenario}\nand two more saves follow it`
        const restored = openDamaged(text + nextSave + nextSave, range, followed)
        assertTrue(!restored, { scenario: followed, expected: "an error", got: "none" })
      }
      return { node, scenario }
    })
  }
}

/**
 * Yields copies of the JSON `value` in which one nested value has the wrong type, or the field named `missing` is
 * missing.
 */
function* corruptedCopies(value: unknown): Generator<{ readonly value: unknown; readonly missing?: string }> {
  if (value === command) return // any JSON is a valid command
  yield { value: typeof value === "boolean" ? "text" : true }
  if (typeof value !== "object" || value === null) return
  yield { value: Array.isArray(value) ? {} : null }

  const parts: [string, unknown][] = Object.entries(value)
  const build = (all: typeof parts) => (Array.isArray(value) ? all.map(([, part]) => part) : Object.fromEntries(all))
  for (const [i, [key, part]] of parts.entries()) {
    if (!Array.isArray(value)) yield { value: build(parts.toSpliced(i, 1)), missing: key }
    for (const inner of corruptedCopies(part)) yield { ...inner, value: build(parts.with(i, [key, inner.value])) }
  }
}

/**
 * Whether the journal itself would leave out `field` when it saves `node`. If so, a line without that field is valid: a
 * format may omit what has not changed.
 */
function omits(field: string, node: RaftNode): boolean {
  const count = (state: RaftNode): number => {
    const disk = diskWith(textAfter(saveOfAllFields - 1))
    openIn(disk.open(), "n1", voters).save(before, state)
    return textOn(disk).split(JSON.stringify(field)).length
  }
  return count(node) < count(after)
}

/** Yields each number in a line, with a function that returns the line with other text in the number's place. */
function* numbersIn(line: string) {
  for (const match of line.matchAll(/\b\d+\b/g)) {
    const [number] = match
    const replacedBy = (text: string) => line.slice(0, match.index) + text + line.slice(match.index + number.length)
    yield { number, replacedBy }
  }
}

function tryParseJson(line: string): unknown {
  try {
    return JSON.parse(line)
  } catch {
    return undefined
  }
}
