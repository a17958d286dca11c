/** `--program`: a Raft of any design, and what it is judged by. See docs/own-raft.md and ADR 31. */

import type { RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Action, Raft, Schedule } from "../../../projects/08-testing/contract.ts"
import type { Limits } from "../../languages/pipe/pipe.ts"
import { UsageError } from "../../lib/stages.ts"
import type { Law, Laws } from "../link/link.ts"
import { Adapter } from "./adapter.ts"
import { ProgramRaft, type Assumptions, type Occurrence } from "./program-raft.ts"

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
  adviceFor(schedule: Schedule): readonly string[]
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
    laws: { laws: lawsFor(subject), watchedSteps: Infinity },
    verify: () => adapter.verify(),
    coverage: () => coverageOf(occurred, assumptions),
    adviceFor: (schedule) => adviceFor(schedule, occurred, assumptions),
    close: () => adapter.close(),
  }
}

function lawsFor(subject: ProgramRaft): readonly Law[] {
  const law = (name: string, broken: Law["broken"]): Law => ({ kind: "always", of: "step", name, broken })
  return [
    law("A vote is never forgotten (section 5.2)", ({ before, after }) => forgottenVote(before, after)),
    law("Committed entries stay in the log (section 5.3)", ({ before, after }) => lostEntry(before, after)),
    law("Committed commands are applied in order, each once (Figure 2)", ({ after }) => subject.misapplied(after)),
  ]
}

/** A term that is lost without a vote does no harm. Nor does a vote that moves to the server that has won the term. */
function forgottenVote(before: RaftNode, { id, currentTerm, votedFor, leader }: RaftNode): string | null {
  if (before.votedFor === null || currentTerm > before.currentTerm) return null
  const isSameTerm = currentTerm === before.currentTerm
  if (isSameTerm && (votedFor === before.votedFor || (votedFor !== null && votedFor === leader))) return null
  const now = !isSameTerm
    ? `is back in term ${currentTerm}`
    : votedFor === null
      ? "has no vote"
      : `votes for ${votedFor}`
  return `in term ${before.currentTerm}, ${id} voted for ${before.votedFor}, and now it ${now}`
}

/** A restart, which sets `lastApplied` to 0, may lose entries that a majority has without this server. */
function lostEntry(before: RaftNode, { id, log, lastApplied }: RaftNode): string | null {
  if (log === before.log || lastApplied < before.lastApplied) return null
  const at = before.log.entries
    .slice(0, before.lastApplied)
    .findIndex(({ term, command }, i) => log.entries[i]?.term !== term || log.entries[i].command !== command)
  return at === -1 ? null : `${id} considered entry ${at + 1} committed, and no longer has it`
}

function coverageOf(
  occurred: ReadonlySet<Occurrence>,
  { ordered, restarts }: Assumptions,
): ReturnType<Program["coverage"]> {
  const unless = (what: Occurrence, text: string): readonly string[] => (occurred.has(what) ? [] : [text])
  const tested = [
    "the five properties of Figure 3",
    "exceptions",
    ...(occurred.has("vote") ? ["forgotten votes"] : []),
    ...(occurred.has("apply") ? ["the order of applied commands"] : []),
  ]
  const faults = [
    "lost and late messages",
    ...(ordered ? [] : ["duplicates", "reordering"]),
    ...(restarts ? ["crashes"] : []),
  ]
  const untested = [
    ...unless("commit", "anything about committed commands: none was ever committed"),
    ...unless("vote", "forgotten votes: the adapter reports no `vote`"),
    ...unless("apply", "applying commands: the adapter reports no `apply`"),
    ...unless("reset", "when the election timer is reset: the adapter reports no `reset`"),
    ...unless(
      "old entries",
      "Figure 8: no follower ever received entries from an earlier term without one from the leader's own. Does the adapter pass on `maxEntries`?",
    ),
    ...(ordered ? ["duplicated and reordered messages (--ordered)"] : []),
    ...(restarts ? [] : ["restarts (--no-restarts)"]),
    "your own timers, network, files and state machine; reads; commands sent to followers; snapshots; membership changes; a crash in the middle of a call",
  ]
  return { tested: `${tested.join(", ")}; with ${faults.join(", ")}`, untested }
}

function adviceFor(
  { actions }: Schedule,
  occurred: ReadonlySet<Occurrence>,
  { ordered, restarts }: Assumptions,
): string[] {
  const has = (type: Action["type"]): boolean => actions.some((action) => action.type === type)
  const advice: string[] = []
  if (restarts && has("crash") && !occurred.has("save"))
    advice.push(
      "The adapter reports no `save`, so a crash loses everything. To look for other bugs, add --no-restarts.",
    )
  if (!ordered && has("duplicate"))
    advice.push("Here a message arrives twice, which Raft allows. If your network rules that out, add --ordered.")
  return advice
}
