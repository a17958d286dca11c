/** `--program`: a Raft of any design, and what it is judged by. See docs/own-raft.md and ADR 31. */

import type { Action, Raft } from "../../../projects/08-testing/contract.ts"
import type { Limits } from "../../languages/pipe/pipe.ts"
import { UsageError } from "../../lib/stages.ts"
import type { Laws } from "../link/laws.ts"
import { Adapter } from "./adapter.ts"
import { ProgramRaft, type Assumptions, type Occurrence } from "./program-raft.ts"
import { majorityFirst, rulesFor, votesStay } from "./rules.ts"

/** The `--program`, `--ordered` and `--no-restarts` options. */
export interface ProgramChoice {
  readonly program?: string | undefined
  readonly ordered?: boolean
  readonly restarts?: boolean
}

export interface Program {
  readonly raft: Raft & Pick<ProgramRaft, "restart">
  readonly what: string
  /** These replace the course's laws, which also demand its conventions. */
  readonly laws: Laws
  /** Call this before any verdict. @throws AdapterError if the adapter is at fault */
  verify(): void
  /** What the runs so far have tested and have not, for a verdict that finds nothing wrong. */
  coverage(): { readonly tested: string; readonly untested: readonly string[] }
  /** What to try if a story depends on something that the Raft's author may have ruled out. */
  adviceFor(property: string, actions: readonly Action[]): readonly string[]
  close(): void
}

/** The options as they are typed, with a space before each. */
export function formatProgramChoice({ program, ordered, restarts }: ProgramChoice): string {
  if (program === undefined) return ""
  const quoted = /["$`]/.test(program) && !program.includes("'") ? `'${program}'` : `"${program}"`
  return ` --program ${quoted}${ordered ? " --ordered" : ""}${restarts === false ? " --no-restarts" : ""}`
}

/** Starts the program, if there is one. @throws UsageError */
export function openProgram(choice: ProgramChoice, limits?: Limits): Program | undefined {
  const { program: command, ordered = false, restarts = true } = choice
  if (command === undefined && (ordered || !restarts))
    throw new UsageError(`${ordered ? "--ordered" : "--no-restarts"} can be used only with --program`)
  if (command === undefined) return undefined
  if (command.trim() === "") throw new UsageError('--program: expected a command, such as "python3 adapter.py"')
  const assumptions = { ordered, restarts }
  const adapter = new Adapter(command, limits)
  const subject = new ProgramRaft(adapter, assumptions)
  const { initialNode, step, restart, occurred } = subject
  return {
    raft: { initialNode, step, restart },
    what: `the program ${command}`,
    laws: rulesFor(subject),
    verify: () => adapter.verify(),
    coverage: () => coverageOf(occurred, assumptions),
    adviceFor: (property, actions) => adviceFor(property, actions, occurred, assumptions),
    close: () => adapter.close(),
  }
}

function coverageOf(
  occurred: ReadonlySet<Occurrence>,
  { ordered, restarts }: Assumptions,
): ReturnType<Program["coverage"]> {
  const unless = (what: Occurrence, text: string): readonly string[] => (occurred.has(what) ? [] : [text])
  const tested = [
    "the five properties of Figure 3",
    "exceptions",
    ...(occurred.has("commit") ? ["a majority for each commit"] : []),
    ...(occurred.has("vote") ? ["forgotten votes"] : []),
    ...(occurred.has("apply") ? ["the order of applied commands"] : []),
  ]
  const figure8 =
    "Figure 8: no follower ever received entries from an earlier term without one from the leader's own. If your Raft limits the entries in a message, set that limit to `maxEntries`"
  const untested = [
    ...unless("commit", "committing: no client's command was ever committed"),
    ...unless("succession", "a change of leader: no leader ever took over a command from an earlier term"),
    ...(occurred.has("succession") ? unless("old entries", figure8) : []),
    ...unless("restart", restarts ? "restarts: no server crashed" : "restarts (--no-restarts)"),
    ...(ordered ? ["duplicated and reordered messages (--ordered)"] : []),
    ...unless("vote", "forgotten votes: the adapter reports no `vote`"),
    ...unless("apply", "applying commands: the adapter reports no `apply`"),
    ...unless("reset", "when the election timer is reset: the adapter reports no `reset`"),
    "your own timers, network, files, state machine and replies to clients; reads; commands sent to followers; snapshots; membership changes; a crash in the middle of a call",
  ]
  return { tested: tested.join(", "), untested }
}

function adviceFor(
  property: string,
  actions: readonly Action[],
  occurred: ReadonlySet<Occurrence>,
  { ordered }: Assumptions,
): string[] {
  const has = (type: Action["type"]): boolean => actions.some((action) => action.type === type)
  const advice: string[] = []
  if ((has("crash") || property === votesStay) && occurred.has("restart") && !occurred.has("save"))
    advice.push(
      "The adapter reports no `save`, so a crash loses everything. To look for other bugs, add --no-restarts.",
    )
  if (!ordered && has("duplicate"))
    advice.push("Here a message arrives twice, which Raft allows. If your network rules that out, add --ordered.")
  if (property === majorityFirst)
    advice.push(
      "If your Raft does not think so, check the adapter: `commit` is the number of committed entries in `log`.",
    )
  return advice
}
