/** Relates the names in a run's call traces, and the skeleton's tasks, to the student's lines. */
import { groupOf } from "../../course/required.ts"
import { readSpec } from "../../course/spec.ts"
import type { CallTrace } from "../../suite/protocol.ts"
import { isWrong, type CheckOutcome, type SuiteOutcome } from "../outcome.ts"
import type { StudentCode, Line, Part } from "./student-code.ts"
import { findTask, tasksOf, type Task } from "./tasks.ts"

const unique = (lines: readonly Line[]): readonly Line[] => [...new Set(lines)]

const shareAny = (a: readonly number[], b: readonly number[]): boolean => a.some((rule) => b.includes(rule))

export class Evidence {
  /** The files that the skeleton has for the rules of the test's group. */
  readonly filesOfGroup: readonly string[]
  readonly #tests: readonly CheckOutcome[]
  readonly #tasks: ReadonlyMap<Task, Line | undefined>
  /** The guards, handlers and triggers that have acted in any test, by their names in `because`. */
  readonly #parts = new Map<string, Part>()

  constructor({ stage, tests }: SuiteOutcome, test: CheckOutcome, code: StudentCode) {
    const { rules, hasChapters } = readSpec(stage)
    const rulesOfGroup = rules.filter(({ group }) => group === groupOf(test)).map(({ number }) => number)
    const tasks = tasksOf(stage, code.tree)
    this.filesOfGroup = tasks.filter((task) => shareAny(task.rules, rulesOfGroup)).map(({ file }) => file)

    // A chapter's tests run our code for the other chapters.
    const isOfOtherChapter = ({ file }: Pick<Line, "file">): boolean =>
      hasChapters && !this.filesOfGroup.includes(file) && tasks.some((task) => task.file === file)

    this.#tests = hasChapters ? tests.filter((other) => groupOf(other) === groupOf(test)) : tests
    this.#tasks = new Map(tasks.filter((task) => !isOfOtherChapter(task)).map((task) => [task, findTask(code, task)]))

    const acted = this.#tests.flatMap(({ acted = [], failure }) => [...acted, ...(failure?.callTrace?.acted ?? [])])
    for (const name of new Set(acted)) {
      const part = code.findPart(name)
      if (part && !isOfOtherChapter(part.line)) this.#parts.set(name, part)
    }
  }

  /** The functions that a test calls by this name, such as `lead` or `queue.push`. */
  calledAs(called: string): readonly Line[] {
    const lastName = called.split(".").at(-1)
    return this.#linesOfTasks(
      ({ name, label, table }) => table === undefined && (label === called || name === lastName),
    )
  }

  /** The functions that were called, were given an event, or have acted. */
  ranIn(callTrace: CallTrace): readonly Line[] {
    const { called, events } = callTrace
    return unique([
      ...called.flatMap((name) => this.calledAs(name)),
      ...this.#linesOfTasks(({ name = "", table }) => table === "handlers" && events.includes(name)),
      ...this.actedIn(callTrace).map(({ line }) => line),
    ])
  }

  ranInAllFailures(line: Line): boolean {
    const trails = this.#tests.filter(isWrong).flatMap(({ failure }) => failure?.callTrace ?? [])
    return trails.every((callTrace) => this.ranIn(callTrace).includes(line))
  }

  /** The tasks for any of these rules, each with just those rules. Handlers of other events are left out. */
  tasksFor(rules: readonly number[], { events }: CallTrace): readonly Task[] {
    const couldRun = ({ name = "", table }: Task): boolean =>
      table !== "handlers" || events.length === 0 || events.includes(name)

    return [...this.#tasks.keys()]
      .filter((task) => shareAny(task.rules, rules) && couldRun(task))
      .map((task) => ({ ...task, rules: task.rules.filter((rule) => rules.includes(rule)) }))
  }

  /**
   * The function that does a task. If the student has renamed or split it, that is one of their own parts in its table:
   * one that has acted in the failure, or else the one that is most typical of the tests of the task's rules.
   */
  functionsFor(task: Task, { acted }: CallTrace): readonly Line[] {
    const kept = this.#linesOfTasks((other) => isSameFunction(other, task))
    if (kept.length > 0) return kept

    const heirs = [...this.#parts].filter(([, part]) => this.#mayReplace(part, task))
    const acting = heirs.filter(([name]) => acted.includes(name))
    const scored = (acting.length > 0 ? acting : heirs).map(([name, { line }]) => ({
      line,
      score: this.#typicality(name, task.rules),
    }))

    const best = Math.max(...scored.map(({ score }) => score))
    return scored.filter(({ score }) => score === best).map(({ line }) => line)
  }

  /** The parts that the student has added to a task's table. They may have taken over some of its rules. */
  addedBeside(task: Task): readonly Line[] {
    const parts = [...this.#parts.values()].filter((part) => this.#mayReplace(part, task))
    return parts.map(({ line }) => line).filter((line) => this.isAdded(line))
  }

  /** The guards, handlers and triggers that have acted. */
  actedIn({ acted }: CallTrace): readonly Part[] {
    return acted.flatMap((name) => this.#parts.get(name) ?? [])
  }

  /** Whether this is a part that the skeleton does not have, and that replaces none of the skeleton's. */
  isAdded(line: Line): boolean {
    const part = [...this.#parts.values()].find((candidate) => candidate.line === line)
    if (!part || this.#isTask(line)) return false
    return ![...this.#tasks].some(([task, kept]) => !kept && this.#mayReplace(part, task))
  }

  #mayReplace({ line, table }: Part, task: Task): boolean {
    return !this.#isTask(line) && table === task.table && line.file === task.file
  }

  /** High if a part acts in many tests that cite these rules, and in few others. Long tests make every part act. */
  #typicality(name: string, rules: readonly number[]): number {
    const actedIn = this.#tests.filter(({ timeFactor, acted }) => timeFactor === 1 && acted?.includes(name))
    const citing = actedIn.filter((test) => shareAny(test.rules, rules))
    return citing.length ** 2 / Math.max(1, actedIn.length)
  }

  #isTask(line: Line): boolean {
    return [...this.#tasks.values()].includes(line)
  }

  #linesOfTasks(test: (task: Task) => boolean): readonly Line[] {
    return unique([...this.#tasks].flatMap(([task, line]) => (line && test(task) ? [line] : [])))
  }
}

const isSameFunction = (a: Task, b: Task): boolean => a.file === b.file && a.owner === b.owner && a.name === b.name
