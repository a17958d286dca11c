import { compose } from "#03-planning"
import { replication, type ReplicationEvent } from "#05-log-replication"
import { commitment } from "#06-consensus"
import { election, type ElectionEvent } from "#07-leader-election"
import type {
  AppendEntries,
  AppendEntriesResponse,
  Change,
  ElectionTimeout,
  Feature,
  HeartbeatTimeout,
  Step,
  Typed,
} from "../../03-planning/contract.ts"
import type {
  ChangeMembership,
  Chapter,
  Compact,
  Confirm,
  ConfirmResponse,
  FullEffect,
  FullEvent,
  FullNode,
  FullStep,
  InstallSnapshot,
  InstallSnapshotResponse,
  MinimumElectionTimeout,
  PreVote,
  PreVoteResponse,
  ProposeAll,
  Read,
  TimeoutNow,
  TransferLeadership,
} from "../contract.ts"
import { ownEntry, type Part } from "./parts.ts"

export const chapters: readonly Chapter[] = [
  "backtracking",
  "snapshots",
  "membership",
  "reads",
  "prevote",
  "transfer",
  "flow",
]

/** What the chapters' files export. */
interface ChapterParts {
  readonly backtracking: Part<never>
  readonly withConflicts: (step: FullStep) => FullStep
  readonly snapshots: Part<Compact | InstallSnapshot | InstallSnapshotResponse | HeartbeatTimeout>
  readonly membership: Part<ChangeMembership>
  readonly reads: (lease: number | null) => Part<Read | Confirm | ConfirmResponse | HeartbeatTimeout>
  readonly prevote: Part<PreVote | PreVoteResponse | MinimumElectionTimeout | FromLeader | ToLeader>
  readonly transfer: Part<TransferLeadership | TimeoutNow | ElectionTimeout>
  readonly flow: Part<AppendEntriesResponse>
  readonly withRoom: (step: FullStep) => FullStep
}

type FromLeader = AppendEntries | InstallSnapshot | Confirm
type ToLeader = AppendEntriesResponse | InstallSnapshotResponse | ConfirmResponse

/** Given. Returns the `step` of projects 4 to 7, extended with the `wanted` chapters. */
export function combine(parts: ChapterParts, wanted: readonly Chapter[], lease: number | null): FullStep {
  const has = (...any: readonly Chapter[]): boolean => any.some((chapter) => wanted.includes(chapter))
  // The order matters in two places. The guards of `membership` and `prevote` must run before project 7's, which react to every
  // message's term. The voters must also be known before any rule counts votes.
  const composed = (each: <I extends Typed>(feature: Part<I>) => Part<I>): SingleStep =>
    compose<FullNode, FullEffect, Events>(
      each(only(has("membership"), parts.membership)),
      each(only(has("prevote"), parts.prevote)),
      each(only(has("transfer"), parts.transfer)),
      each(only(has("snapshots"), parts.snapshots)),
      each(election),
      each(only(has("backtracking"), parts.backtracking)),
      each(only(has("membership", "reads"), ownEntry)),
      each(replication),
      each(only(has("flow"), parts.flow)),
      each(commitment),
      each(only(has("reads"), parts.reads(lease))),
    )
  const step = withBatches(
    composed((feature) => feature),
    composed((feature) => ({ ...feature, rules: {} })),
  )
  const completed = has("backtracking") ? parts.withConflicts(step) : step
  return has("flow") ? parts.withRoom(completed) : completed
}

type SingleStep = Step<FullNode, Exclude<FullEvent, ProposeAll>, FullEffect>

/**
 * Turns `proposeAll` into one `propose` per command. The guards and handlers see each of them, but the rules run only after the
 * last one, so that all the new entries are sent in one message.
 */
function withBatches(step: SingleStep, withoutRules: SingleStep): FullStep {
  return (node, event) => {
    if (event.type !== "proposeAll") return step(node, event)
    let state = node
    const effects: FullEffect[] = []
    const because = new Set<string>()
    for (const [i, command] of event.commands.entries()) {
      const stepped = (i === event.commands.length - 1 ? step : withoutRules)(state, { type: "propose", command })
      state = stepped.state
      for (const effect of stepped.effects) effects.push(effect)
      for (const name of stepped.because) because.add(name)
    }
    return { state, effects, because: [...because] }
  }
}

/** The events handled by the features above, in the same order. */
type Events = readonly [
  EventOf<ChapterParts["membership"]>,
  EventOf<ChapterParts["prevote"]>,
  EventOf<ChapterParts["transfer"]>,
  EventOf<ChapterParts["snapshots"]>,
  ElectionEvent,
  never,
  never,
  ReplicationEvent,
  AppendEntriesResponse,
  AppendEntries,
  EventOf<ReturnType<ChapterParts["reads"]>>,
]

type EventOf<F> = F extends Feature<FullNode, infer I, FullEffect> ? I : never

type Handlers<I extends Typed> = {
  [K in I["type"]]: (
    state: FullNode,
    event: Extract<I, { readonly type: K }>,
  ) => Change<FullNode, FullEffect> | undefined
}

/** Returns `feature` if its chapter is enabled, or else a feature that does nothing. */
function only<I extends Typed>(
  isWanted: boolean,
  feature: Feature<FullNode, I, FullEffect>,
): Feature<FullNode, I, FullEffect> {
  if (isWanted) return feature
  const handlers: Handlers<I> = { ...feature.handlers }
  for (const type of Object.keys(handlers)) if (isKeyOf(handlers, type)) handlers[type] = () => undefined
  return { name: feature.name, handlers }
}

function isKeyOf<T extends object>(object: T, key: PropertyKey): key is keyof T {
  return Object.hasOwn(object, key)
}
