/**
 * Reads cluster configurations from a server's log and snapshot, without using the student's code. Also defines
 * `ObservedStep`, which the models and the per-step rules take as their input.
 */
import type { Index, Json } from "../../../projects/03-planning/contract.ts"
import type {
  Configuration,
  ConfigurationCommand,
  FullEffect,
  FullEvent,
  FullNode,
} from "../../../projects/11-the-rest-of-raft/contract.ts"

export function isConfiguration(command: Json): command is Json & ConfigurationCommand {
  return typeof command === "object" && command !== null && "type" in command && command.type === "configuration"
}

/** Returns the two lists in a form that can be compared, since no rule says in which order a server keeps them. */
export function sortedLists({ voters, oldVoters }: Configuration): Configuration {
  return { voters: voters.toSorted(), oldVoters: oldVoters.toSorted() }
}

/** The configurations in a server's log, in order. */
export function configurationsIn({ log }: FullNode): readonly ConfigurationCommand[] {
  return log.entries.map(({ command }) => command).filter(isConfiguration)
}

/**
 * A configuration and the index of its entry. If the configuration comes from the snapshot, the index is that of the
 * snapshot's last entry.
 */
export interface IndexedConfiguration {
  readonly index: Index
  readonly configuration: Configuration
}

/** Returns the configuration that was in effect after the entry at `upTo`. */
export function configurationUpTo(
  { log, snapshot }: FullNode,
  upTo = log.base.index + log.entries.length,
): IndexedConfiguration {
  const at = log.entries.findLastIndex(({ command }, i) => log.base.index + i < upTo && isConfiguration(command))
  const command = log.entries[at]?.command ?? null
  const { voters, oldVoters } = isConfiguration(command) ? command : snapshot.configuration
  return { index: log.base.index + at + 1, configuration: { voters, oldVoters } }
}

/** One call of Raft's `step`: the server's state before it, the event, and the resulting state and effects. */
export interface ObservedStep {
  readonly before: FullNode
  readonly event: FullEvent
  readonly after: FullNode
  readonly effects: readonly FullEffect[]
}
