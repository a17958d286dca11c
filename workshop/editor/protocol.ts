/** The messages between the editor's page and its workers. */
import type { Hint } from "../course/spec.ts"
import type { Location } from "../lib/location.ts"
import type { Scene } from "../raft/scenes/scene.ts"
import type { TypeProblem } from "../test-runner/compile/type-problems.ts"
import type { Failure, Detail } from "../test-runner/suite/protocol.ts"
import type { PrintingCommand } from "./commands.ts"

/** Texts, by their paths in a clone. */
export type Texts = Readonly<Record<string, string>>

export type Task =
  /** Runs a project's tests as `test --watch` does after a save. It ends an earlier run that is still going. */
  | { readonly kind: "watch"; readonly project: number }
  /** `project` is the one that is open. */
  | { readonly kind: "print"; readonly command: PrintingCommand; readonly project: number; readonly columns: number }
  | { readonly kind: "scene"; readonly name: string }
  /** A request of the lab's page or the game's. `test` is the id of the test that the lab shows, if any. */
  | { readonly kind: "page"; readonly request: unknown; readonly test: string | undefined }

/** The result of each kind of task. */
export interface TaskResults {
  /** `null` if a later run has replaced this one. */
  readonly watch: Verdict | null
  /** `null` for a command that judges nothing, such as `hint`. */
  readonly print: Finding | null
  readonly scene: Scene
  readonly page: unknown
}

/** What the page has downloaded for its workers, which never use the network themselves. */
export interface WorkerTools {
  /** esbuild, as a `WebAssembly.Module`. */
  readonly compiler: object
  /** The `blob:` URL of the script that has the suites. */
  readonly suites: string
}

export interface WorkerRequest {
  readonly id: number
  readonly task: Task
  readonly tools: WorkerTools
  /** The files that the student has changed, and those that earlier tasks have saved in `.workshop/`. */
  readonly files: Texts
}

/** What a task reports while it runs. */
export type Progress =
  | { readonly kind: "running"; readonly decided: number; readonly total: number }
  /** A part of the command's own report, with a terminal's escape codes. */
  | { readonly kind: "output"; readonly text: string }
  /** What the student's code has passed to `console.log`. */
  | { readonly kind: "printed"; readonly text: string }

/** What a search, a simulation or a run of some tests has come to. */
export interface Finding {
  readonly passes: boolean
  readonly title: string
  /** What has gone wrong, if the command has found a bug. */
  readonly violation?: string | undefined
  /** The name of the scene with the counterexample, if the lab can show it. */
  readonly scene?: string | undefined
}

/** What the student's code has printed in one test, or during one command. */
export interface Printed {
  readonly title: string
  readonly lines: readonly string[]
  readonly leftOut: number
}

export type WorkerReport =
  | { readonly kind: "heartbeat" }
  | { readonly kind: "progress"; readonly id: number; readonly progress: Progress }
  /** `saved` has the files that the task has written in `.workshop/`, such as results and counterexamples. */
  | { readonly kind: "done"; readonly id: number; readonly result: TaskResults[Task["kind"]]; readonly saved: Texts }
  /** `isExpected` is false for a fault of the editor's own. */
  | { readonly kind: "failed"; readonly id: number; readonly message: string; readonly isExpected: boolean }

/** The result of one run of a project's tests. */
export interface Verdict {
  /** The required tests. */
  readonly tests: readonly TestStatus[]
  /** The failure to fix next. */
  readonly failure: ShownFailure | undefined
  /** The first test that was stopped by the clock, and so has neither passed nor failed. */
  readonly undecided:
    { readonly id: string; readonly summary: string; readonly location: Location | undefined } | undefined
  /** Whether every required test has passed. */
  readonly isDone: boolean
  /** The projects whose required tests have passed on their present files. */
  readonly doneProjects: readonly number[]
  /** Whose code the tests have used, and any warnings. The texts may have a terminal's colours. */
  readonly notes: readonly string[]
  /** The test that `failure` is about comes first. */
  readonly printed: readonly Printed[]
}

export interface TestStatus {
  readonly id: string
  readonly status: "passed" | "failed" | "open"
  /** The number of the lesson's step after which the test can pass, as the terminal names it. */
  readonly step: number
}

export interface ShownFailure {
  readonly id: string
  readonly title: string
  readonly failure: Failure
  /** Whether no test could run, as after a syntax error. */
  readonly doesNotLoad: boolean
  readonly rules: readonly ShownRule[]
  /** The failure's details, and the student's functions that ran. */
  readonly evidence: readonly Detail[]
  readonly location: Location
  /** The first of the student's functions that ran. It need not have the mistake, but one can start reading there. */
  readonly firstFunction: { readonly name: string; readonly location: Location } | undefined
  /** Whether the test passes with the reference solutions in place of the student's earlier projects. */
  readonly passesOnReference: boolean
  readonly hints: readonly Hint[]
  readonly hasRunForLab: boolean
  /** Set if this failure would give away the result of an experiment. */
  readonly experiment: Experiment | undefined
}

export interface ShownRule extends Required<Location> {
  readonly number: number
  readonly text: string
  readonly finePrint: string
}

/** `file` and `line` say where the lesson begins the experiment. */
export interface Experiment extends Required<Location> {
  /** Identifies the experiment, so that the page can remember that the student has done it. */
  readonly id: string
}

/** A question for the type checker's worker about one file. `at` is an offset in its text. */
export interface TypesRequest {
  readonly kind: keyof TypesAnswers
  readonly path: string
  readonly at: number
  /** All source files. */
  readonly files: Texts
}

export interface TypesAnswers {
  readonly problems: readonly ProblemInText[]
  /** A completion with a lower `rank` is more likely. Only a field has its `type` filled in. */
  readonly completions: readonly { readonly label: string; readonly type: string; readonly rank: number }[]
  readonly description: Description | null
  readonly call: Call | null
}

interface ProblemInText extends TypeProblem, TextRange {
  readonly isSyntaxError: boolean
  readonly fix: ImportFix | undefined
}

/** How to import a name that a file uses. */
export interface ImportFix {
  readonly description: string
  readonly changes: readonly (TextRange & { readonly insert: string })[]
}

/** The call around the cursor. Its arguments begin at the offset `from`. */
export interface Call {
  readonly from: number
  readonly parameters: readonly string[]
  /** The index of the parameter whose argument has the cursor. */
  readonly current: number
}

/** Two offsets in a file's text. */
interface TextRange {
  readonly from: number
  readonly to: number
}

export interface Position {
  readonly file: string
  readonly offset: number
}

/** What is known about the name in this range. */
export interface Description extends TextRange {
  /** This and `comment` are empty for the name of a type, since its declaration says it all. */
  readonly signature: string
  readonly comment: string
  /** The declaration of the name's type, and of the types that it is made of. */
  readonly types: readonly string[]
  readonly definition: Position | undefined
}
