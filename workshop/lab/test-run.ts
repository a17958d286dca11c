/**
 * What the lab shows of a test. A scene can only deliver the messages that its servers have sent, but a test begins in
 * any state, invents messages and appoints leaders. So a test's run is recorded while the test runs, and not replayed.
 */
import type { Effect, RaftEvent, RaftNode, ServerId } from "../../projects/03-planning/contract.ts"
import type { RunKey } from "../test-runner/suite/protocol.ts"

export interface TestRun extends RecordedRun {
  /** Such as `6a.8`. */
  readonly id: string
  readonly title: string
  readonly project: number
  /** `null` if the test passes. */
  readonly failure: TestRunFailure | null
  /** Which of the test's runs has failed last, if any has. Only `recordTest` reads this, to find that run again. */
  readonly failedRun?: RunKey | undefined
}

export interface RecordedRun {
  /** The states of the servers before the first of `steps`. A test of a single server has only that one. */
  readonly initial: readonly RaftNode[]
  /** How many steps of a long run come before `steps`. */
  readonly omittedSteps: number
  /** If the test fails, it does so right after the last of these. If it passes, a long run may go on after them. */
  readonly steps: readonly TestStep[]
}

export interface TestRunFailure {
  readonly summary: string
  /** What `expected` and `got` are, on one line, such as "commitIndex afterwards". */
  readonly compared?: string | undefined
  readonly expected?: string | undefined
  readonly got?: string | undefined
  readonly advice?: string | undefined
  /** The numbers of the project's rules that `workshop test` quotes for this failure. */
  readonly rules: readonly number[]
  /** Where `workshop test` tells the student to look, such as `projects/06-consensus/commitment.ts`. */
  readonly location: string
  /** The student's functions that ran, with their lines. It is empty if they are not known. */
  readonly ran: string
}

type TestStep = StepOfCode | StepOfTest

/** The test gives an event to `step`, or calls `lead` or `campaign`. */
export interface StepOfCode {
  readonly kind: "code"
  readonly server: ServerId
  readonly event: RaftEvent | "lead" | "campaign"
  /** `null` if the call has thrown, has not returned, or has returned something malformed. */
  readonly after: RaftNode | null
  readonly effects: readonly Effect[]
  readonly because: readonly string[]
}

/** The test itself changes something: it restarts a server, appoints a leader or partitions the network. */
export interface StepOfTest {
  readonly kind: "test"
  /** A clause, such as "n1 is made leader". */
  readonly text: string
  /** The new state of the server that the test has changed, if any. */
  readonly after?: RaftNode | undefined
  /** If the test has changed the network: the servers that are now on one side of a partition. */
  readonly cutOff?: readonly ServerId[] | undefined
}
