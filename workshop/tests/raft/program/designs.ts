/** Other correct designs of the capstone's answer, and mistakes in it. Each is a list of edits to its two files. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { buildSync } from "esbuild"
import { capstone } from "../../../course/capstone.ts"
import { courseRoot } from "../../../lib/roots.ts"
import { applyEdits } from "../../../test-runner/suite/mutants.ts"
import { makeFolder } from "../../helpers/folder.ts"
import type { Edit } from "./adapters.ts"

const inRaft = (find: string, replace: string): Edit => ["raft.ts", find, replace]
const inAdapter = (find: string, replace: string): Edit => ["adapter.ts", find, replace]

/** The command for the answer's adapter, with edits. It is bundled, so its types are not checked. */
export function answerWith(...edits: readonly Edit[]): string {
  function edited(name: string): string {
    const own = edits.filter(([file]) => file === name).map(([, find, replace]) => ({ find, replace }))
    return applyEdits(readFileSync(join(courseRoot, capstone.solution, name), "utf8"), own, name)
  }

  const folder = makeFolder({ "raft.ts": edited("raft.ts"), "adapter.ts": edited("adapter.ts") })
  const outfile = join(folder, "adapter.mjs")
  buildSync({ entryPoints: [join(folder, "adapter.ts")], outfile, bundle: true, format: "esm", platform: "node" })
  return `"${process.execPath}" "${outfile}"`
}

const first = (signature: string, code: string): Edit => inRaft(signature, `${signature}\n${code}\n`)
const onTimeout = (code: string) => first("onElectionTimeout(): void {", code)
const onHeartbeat = (code: string) => first("onHeartbeatTimeout(): void {", code)
const onPropose = (code: string) => first("propose(command: string): boolean {", code)
const onReceive = (code: string) => first("receive(from: ServerId, message: Message): void {", code)

/** An expression that is true in every nth evaluation. */
const every = (n: number): string => `((this.calls = (this.calls ?? 0) + 1) % ${n} === 0)`

const withoutNoOp = inRaft("this.#appendAndReplicate(leader, null)", "this.#replicateToAll(leader)")
const notesLeader = first("= request\n", "this.hasHeard = true")
const resetsOnEntries = 'this.#role = { name: "follower" }\n    this.#host.resetElectionTimer()\n'
const neverResets = inRaft(resetsOnEntries, 'this.#role = { name: "follower" }\n')
const report = "return { role, term: currentTerm, vote: votedFor, log: entries, commit: commitIndex }"

/** Its heartbeats have no entries, and a refusal lowers `nextIndex` by one, as in Figure 2. */
const withBareHeartbeats = [
  inRaft(
    'if (this.#role.name === "leader") this.#replicateToAll(this.#role)',
    'this.isBare = true\nif (this.#role.name === "leader") this.#replicateToAll(this.#role)\nthis.isBare = false',
  ),
  inRaft("entries: this.#log.slice(", "entries: this.isBare ? [] : this.#log.slice("),
  inRaft("Math.min(guess, response.retryIndex)", "guess - 1"),
  inRaft("if (isNews &&", "if ((isNews || response.success) &&"),
]

/** It numbers its AppendEntries from 1 after each start, and looks up what a success is about. */
const withNumberedRequests = [
  inRaft(
    "leaderCommit: this.#commitIndex,",
    "leaderCommit: this.#commitIndex,\nnumber: (this.sent ??= []).push({ term: this.#currentTerm, end: Math.min(this.#log.length, prevLogIndex + this.#maxEntries) }),",
  ),
  inRaft("success: true, matchIndex })", "success: true, number: request.number })"),
  inRaft(
    "if (response.success) {",
    "if (response.success) {\nconst request = this.sent[response.number - 1]\nif (request?.term !== this.#currentTerm) return\nresponse.matchIndex = request.end",
  ),
]

/** It stands only once a majority has said that it could win (dissertation, section 9.6). */
const withPreVote = [
  inRaft(
    'if (this.#role.name !== "leader") this.#startElection()',
    `this.#role = { name: "follower", backers: new Set([this.#id]) }
    const poll = { type: "RequestVote", poll: this.#currentTerm + 1, lastLogIndex: this.#log.length, lastLogTerm: this.#termAt(this.#log.length) }
    for (const peer of this.#peers) this.#host.send(peer, poll)`,
  ),
  onReceive(`if (message.poll && message.type === "RequestVote") {
      const isBacked = message.poll > this.#currentTerm && this.#isUpToDate(message)
      return this.#host.send(from, { type: "RequestVoteResponse", term: this.#currentTerm, poll: isBacked && message.poll })
    }
    if (message.poll) {
      const backers = message.poll === this.#currentTerm + 1 && this.#role.backers?.add(from)
      return void (backers && this.#isMajority(backers.size) && this.#startElection())
    }`),
]

export const correctDesigns: Readonly<Record<string, readonly Edit[]>> = {
  "is the answer": [],
  "has no no-op entry": [withoutNoOp],
  "sends its whole log": [inRaft("this.#maxEntries = maxEntries", "this.#maxEntries = Infinity")],
  "sends one entry with every fifth heartbeat": [
    inRaft("this.#maxEntries = maxEntries", "this.#maxEntries = 1"),
    inRaft("this.#save()\n\n    this.#replicateToAll(leader)", "this.#save()"),
    inRaft("if (isNews &&", "if (false &&"),
    inRaft("Math.min(prevLogIndex, this.#log.length + 1)", "prevLogIndex"),
    onHeartbeat(`if (!${every(5)}) return`),
  ],
  "answers every reply with a request": [inRaft("if (isNews && progress.nextIndex <= this.#log.length)", "")],
  "ignores requests from older terms": [inRaft("return this.#refuseStale(from, message)", "return")],
  "sends no entries with its heartbeats": withBareHeartbeats,
  "numbers its requests": withNumberedRequests,
  "asks for pre-votes": withPreVote,
  "has leader stickiness": [
    notesLeader,
    onTimeout("this.hasHeard = false"),
    onReceive('if (message.type === "RequestVote" && (this.hasHeard || this.#role.name === "leader")) return'),
  ],
  "lets its timer run, and ignores it after a heartbeat": [
    notesLeader,
    neverResets,
    onTimeout("if (this.hasHeard) return void (this.hasHeard = false)"),
  ],
  "resets its timer with every new term": [
    inRaft('if (this.#role.name === "leader") this.#host.reset', "this.#host.reset"),
  ],
  "never lets n1 stand": [onTimeout('if (this.#id === "n1") return')],
  "steps down after a few heartbeats": [onHeartbeat(`if (${every(7)}) this.#role = { name: "follower" }`)],
  "drops most proposals": [onPropose(`if (!${every(7)}) return false`)],
  "takes one command at a time": [onPropose("if (this.#commitIndex < this.#log.length) return false")],
  "offers a choice": [inAdapter("return { role,", 'return { choices: ["10 ms pass"], role,')],
  "hides every third state": [
    inAdapter(
      report,
      `if (${every(3)}) return { ...this.shown, stale: true }\n${report.replace("{", "this.shown = {")}`,
    ),
  ],
}

export interface Mistake {
  readonly behaviour: string
  /** The first milestone that it does not reach. */
  readonly milestone: number
  /** The id of the scenario that fails. */
  readonly scenario: string
  readonly edits: readonly Edit[]
}

const mistake = (behaviour: string, milestone: number, scenario: string, ...edits: readonly Edit[]): Mistake => ({
  behaviour,
  milestone,
  scenario,
  edits,
})

const acceptsStale = (type: string): Edit =>
  inRaft("if (message.term < this.#currentTerm)", `if (message.term < this.#currentTerm && message.type !== "${type}")`)

export const countsOldReply = acceptsStale("AppendEntriesResponse")
export const followersNeverCommit = inRaft("this.#commitUpTo(Math.min(leaderCommit, matchIndex))", "")

export const demandsLongerLog = inRaft(
  "if (lastLogTerm !== ownLastTerm) return lastLogTerm > ownLastTerm",
  "if (lastLogTerm < ownLastTerm) return false",
)
export const commitsOldEntry = inRaft("if (this.#termAt(index) !== this.#currentTerm) return", "")

const ignoresTermOf = (type: string): Edit =>
  inRaft("if (message.term > this.#currentTerm)", `if (message.term > this.#currentTerm && message.type !== "${type}")`)

const resetsForStale = (type: string): Edit =>
  onReceive(`if (message.term < this.#currentTerm && message.type === "${type}") this.#host.resetElectionTimer()`)

const commitsOwnLog = inRaft("Math.min(leaderCommit, matchIndex)", "Math.min(leaderCommit, this.#log.length)")

export const mistakes: readonly Mistake[] = [
  mistake("never stands twice", 2, "failover", onTimeout('if (this.#role.name === "candidate") return')),
  mistake("never resets its timer", 2, "election-timers", neverResets),
  mistake(
    "resets its timer when it refuses a vote",
    2,
    "refused-vote",
    inRaft("const isVoteFree", "this.#host.resetElectionTimer()\nconst isVoteFree"),
  ),
  mistake(
    "lets its timer run when it votes",
    2,
    "refused-vote",
    inRaft("this.#save()\n      this.#host.resetElectionTimer()", "this.#save()"),
  ),
  mistake("counts a vote from an old term", 2, "late-votes", acceptsStale("RequestVoteResponse")),
  mistake("wins with half of the votes", 2, "late-votes", inRaft("return servers >", "return servers >=")),
  mistake(
    "stays a candidate after losing",
    2,
    "lost-election",
    inRaft(resetsOnEntries, "this.#host.resetElectionTimer()\n"),
  ),
  mistake("ignores the term of a refused vote", 2, "newer-term", ignoresTermOf("RequestVoteResponse")),
  mistake("ignores the term of refused entries", 2, "newer-term", ignoresTermOf("AppendEntriesResponse")),
  mistake(
    "stays a candidate in a newer term",
    2,
    "newer-term",
    inRaft(
      'this.#role = { name: "follower" }\n    this.#currentTerm',
      'if (this.#role.name === "leader") this.#role = { name: "follower" }\nthis.#currentTerm',
    ),
  ),
  mistake("resets its timer for an old leader", 2, "stale-requests", resetsForStale("AppendEntries")),
  mistake("votes for a stale candidate", 2, "stale-requests", acceptsStale("RequestVote")),
  mistake("obeys an old leader", 2, "stale-requests", acceptsStale("AppendEntries")),
  mistake("ignores every proposal", 3, "commit-and-apply", onPropose("return false;")),
  mistake("never commits on its followers", 3, "commit-and-apply", followersNeverCommit),
  mistake("never applies", 3, "commit-and-apply", inRaft("if (command !== null) this.#host.apply(command)", "")),
  mistake("never moves nextIndex back", 3, "catch-up", inRaft("Math.min(guess, response.retryIndex)", "guess")),
  mistake("demands both a later term and a longer log", 3, "catch-up", demandsLongerLog),
  mistake(
    "resets its timer only if the entries fit",
    3,
    "refused-entries",
    neverResets,
    inRaft("const firstNew = ", "this.#host.resetElectionTimer()\nconst firstNew = "),
  ),
  mistake("counts a reply from an old term", 3, "re-election", countsOldReply),
  mistake(
    "keeps matchIndex when it is re-elected",
    3,
    "re-election",
    inRaft("matchIndex: 0 }]))", "matchIndex: this.old?.get(peer).matchIndex ?? 0 }]))\nthis.old = followers"),
  ),
  mistake("commits an old entry", 3, "old-term", commitsOldEntry),
  mistake(
    "truncates its log after every message",
    4,
    "repeated-messages",
    inRaft("const firstNew = ", "const firstNew = 0 && "),
  ),
  mistake("commits up to its own last entry", 4, "partial-match", commitsOwnLog),
  mistake("commits its own log for a bare heartbeat", 4, "partial-match", ...withBareHeartbeats, commitsOwnLog),
  mistake(
    "confirms its whole log",
    4,
    "partial-match",
    inRaft("success: true, matchIndex })", "success: true, matchIndex: this.#log.length })"),
  ),
  mistake("counts a vote twice", 4, "late-votes", inRaft("votes.add(voter)", "votes.add(voter + votes.size)")),
  mistake("does not save its vote", 5, "vote-after-restart", inRaft("saved?.votedFor ?? null", "null")),
  mistake(
    "does not save entries from a leader",
    5,
    "log-after-restart",
    inRaft("(firstNew))\n      this.#save()", "(firstNew))"),
  ),
  mistake(
    "saves a follower's log only if its length changes",
    5,
    "log-after-restart",
    inRaft("const firstNew = ", "const { length } = this.#log\nconst firstNew = "),
    inRaft("(firstNew))\n      this.#save()", "(firstNew))\nif (length !== this.#log.length) this.#save()"),
  ),
  mistake(
    "never shortens the log on its disk",
    5,
    "log-after-restart",
    inRaft(
      "this.#host.save(this.#persistentState())",
      "this.disk = [...this.#log, ...(this.disk ?? []).slice(this.#log.length)]\nthis.#host.save({ ...this.#persistentState(), log: this.disk })",
    ),
  ),
  mistake(
    "saves its term only along with a vote",
    5,
    "log-after-restart",
    inRaft("this.#host = host", "this.#host = host\nthis.ballot = saved"),
    inRaft(
      "this.#host.save(this.#persistentState())",
      "if (this.#votedFor) this.ballot = this.#persistentState()\nthis.#host.save({ ...this.ballot, log: this.#log })",
    ),
  ),
  mistake("trusts a reply's number after a crash", 5, "replies-after-restart", ...withNumberedRequests, countsOldReply),
]
