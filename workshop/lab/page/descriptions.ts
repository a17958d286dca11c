import type { RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Action } from "../../../projects/08-testing/contract.ts"
import type { FullNode } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { choiceIn } from "../../raft/program/program-node.ts"
import { hasProject11 } from "../../raft/scenes/reads.ts"
import { commandName, isYes, requestOf, type AnyMessage } from "../../raft/scenes/scene.ts"
import { html, type Markup } from "../../web/markup.ts"

/** A message of a Raft behind `--program` has none of our fields, only a name and a description. */
export const isOpaque = <M extends AnyMessage>(message: M): message is M & { name: string; text: string } =>
  "body" in message

/** Returns a plain-language version of a message and its key fields. A refusal does not say why: see `replies.ts`. */
export function paraphrase(message: AnyMessage): readonly [text: string, fields: string] {
  if (isOpaque(message)) return [message.name, message.text]
  switch (message.type) {
    case "RequestVote": {
      const { lastLogIndex, lastLogTerm } = message
      const last =
        lastLogIndex === 0 ? "my log is empty" : `my last entry is number ${entryName(lastLogIndex, lastLogTerm)}`
      return ["Vote for me?", last]
    }
    case "RequestVoteResponse":
      return message.voteGranted ? ["Yes, you have my vote", "granted"] : ["No", "refused"]
    case "AppendEntries": {
      const { entries, prevLogIndex, prevLogTerm, leaderCommit } = message
      const after = prevLogIndex === 0 ? "starting at entry 1" : `after entry ${entryName(prevLogIndex, prevLogTerm)}`
      const fields = leaderCommit === 0 ? after : `${after}, ${leaderCommit} committed`
      return [entries.length === 0 ? "I am the leader" : `Write ${commandsIn(entries, 3)}`, fields]
    }
    case "AppendEntriesResponse":
      return message.success ? ["I have it", `up to entry ${message.matchIndex}`] : ["No", "refused"]
    case "InstallSnapshot":
      return ["Take my snapshot", `of entries 1 to ${message.lastIncludedIndex}`]
    case "InstallSnapshotResponse":
      return message.installed ? ["I have it", `up to entry ${message.lastIncludedIndex}`] : ["No", "not installed"]
    case "Confirm":
      return ["Am I still the leader?", `round ${message.round}`]
    case "ConfirmResponse":
      return ["Yes, you are", `round ${message.round}`]
  }
}

const entryName = (index: number, term: number): string => `${index} from term ${term}`

const requestLabels: Partial<Record<AnyMessage["type"], string>> = { RequestVote: "vote?", InstallSnapshot: "snapshot" }

/** Returns a short label for a message's arrow. */
export function label(message: AnyMessage): string {
  if (isOpaque(message)) return message.type.endsWith("Response") ? "reply" : (requestLabels[message.type] ?? "append")
  if (message.type === "RequestVote") return "vote?"
  if (message.type === "InstallSnapshot") return "snapshot"
  if (message.type === "Confirm") return "leader?"
  if (message.type === "AppendEntries") {
    return message.entries.length === 0 ? "heartbeat" : commandsIn(message.entries, 1)
  }
  return isYes(message) ? "yes" : "no"
}

const commandsIn = (entries: readonly { readonly command: unknown }[], limit: number): string =>
  entries.length > limit ? `${entries.length} entries` : entries.map(({ command }) => commandName(command)).join(", ")

export function describeMessage(message: AnyMessage): Markup {
  const [text, fields] = paraphrase(message)
  return html`<b>${message.from} → ${message.to}</b> “${text}”
    <i>(${message.type}, term ${message.term}, ${fields})</i>`
}

export function describeAction(action: Action): Markup {
  const ends = { deliver: "arrives", duplicate: "arrives, and a copy stays in flight", drop: "is lost" } as const
  if ("message" in action) return html`${describeMessage(action.message)} ${ends[action.type]}`
  const command = action.type === "propose" ? commandName(action.command) : ""
  const text = {
    timeout: "has not heard from a leader, so its election timer fires",
    heartbeat: "sends a heartbeat",
    crash: "crashes and restarts with what it has on disk",
    propose: `receives a command from a client: ${command}`,
    compact: "replaces the applied entries with a snapshot",
    members: "is asked by an operator to change the membership",
    read: `receives ${command} from a client`,
    choose: `is given a choice: ${choiceIn(command) ?? ""}`,
  } as const
  return html`<b>${action.server}</b> ${text[requestOf(action) ?? action.type]}`
}

/** Formats a server's fields. For the log, only the terms are included. */
export function fieldsOf(node: RaftNode | undefined): Readonly<Record<string, string>> {
  if (!node) return {}
  const { log, ...others } = node
  const all = {
    ...others,
    ...(hasProject11(node) && readingOf(node)),
    "terms in the log": log.entries.map(({ term }) => term),
  }
  const fields = Object.entries(all).filter(
    ([name]) =>
      ![
        "reading",
        "report",
        "choices",
        "hasSnapshots",
        "canSnapshot",
        "mayAppendLate",
        "canCrash",
        "lastHeard",
      ].includes(name),
  )
  const textOf = (value: unknown): string =>
    JSON.stringify(value)
      .replace(/["{}[\]]/g, "")
      .replaceAll(",", ", ")
  return Object.fromEntries(fields.map(([name, value]) => [name, textOf(value)]))
}

/** The parts of `reading` that matter without leases. As one field, it is too long to compare. */
const readingOf = ({ reading: { waiting, round, confirmed, acks } }: FullNode) => ({
  "waiting reads": waiting.map(({ read }) => read),
  round,
  "confirmed round": confirmed,
  acks,
})

const replication = "05-log-replication"
const election = "07-leader-election"
const rest = "11-the-rest-of-raft"

/** For each event, the section of the paper, the project, and the rule numbers. */
const references: Readonly<Record<string, readonly [paper: string, project: string, rules: string]>> = {
  timeout: ["5.2", election, "10 to 13"],
  heartbeat: ["5.2", replication, "5 to 9"],
  propose: ["5.3", replication, "3 and 4"],
  crash: ["5, Figure 2, State", "08-testing", "13"],
  RequestVote: ["5.2 and 5.4.1", election, "1 to 9"],
  RequestVoteResponse: ["5.2", election, "14 and 15"],
  AppendEntries: ["5.3", replication, "10 to 13"],
  AppendEntriesResponse: ["5.3 and 5.4.2", replication, "14 to 18"],
  InstallSnapshot: ["7", rest, "13 to 16"],
  InstallSnapshotResponse: ["7", rest, "12 and 17"],
  members: ["6", rest, "18 to 28"],
  compact: ["7", rest, "10 and 11"],
  read: ["8", rest, "29 to 32"],
  Confirm: ["8", rest, "31"],
  ConfirmResponse: ["8", rest, "30 to 32"],
}

/** Links to further reading about an action. */
export function referencesView(action: Action): Markup | false {
  const kind = requestOf(action) ?? ("message" in action ? action.message.type : action.type)
  const [section = "", project = "", rules = ""] = references[kind] ?? []
  const paper = html`<a href="https://raft.github.io/raft.pdf" target="_blank" rel="noreferrer">the paper</a>`
  const spec = html`<a href="../projects/${project}/" target="_blank">project ${Number(project.slice(0, 2))}</a>`
  return (
    action.type !== "drop" && html`<p class="soft">See ${paper}, section ${section}, and ${spec}, rules ${rules}.</p>`
  )
}
