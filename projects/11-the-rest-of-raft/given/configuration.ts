// Provided. Finds configurations in a log. A *configuration* says which servers are voters (section 6).

import { lastIndex } from "#04-the-log"
import type { Entry, Index, Json, Log } from "../../03-planning/contract.ts"
import type { Configuration, ConfigurationCommand, FullNode } from "../contract.ts"

/** Whether an entry's command changes the configuration. */
export function isConfiguration(command: Json): command is Json & ConfigurationCommand {
  return typeof command === "object" && command !== null && "type" in command && command.type === "configuration"
}

interface Found {
  readonly index: Index
  readonly configuration: Configuration
}

/**
 * Returns the last configuration at or before `upTo`, along with its index. Without `upTo`, that is the latest one. If
 * the configuration comes from the snapshot, the index is the log's base.
 */
export function configurationAt({ log, snapshot }: Pick<FullNode, "log" | "snapshot">, upTo?: Index): Found {
  const found = upTo === undefined ? latestInWholeLog(log) : latest(log, upTo)
  return found ?? { index: log.base.index, configuration: snapshot.configuration }
}

// ---- You can stop reading here. ----

/** Triggers ask for the latest configuration after every event, so each version of a log is searched only once. */
const searched = new WeakMap<Log, Found | undefined>()

function latestInWholeLog(log: Log): Found | undefined {
  if (!searched.has(log)) searched.set(log, latest(log, lastIndex(log)))
  return searched.get(log)
}

/** Returns the last configuration entry in the log between `above` (exclusive) and `upTo` (inclusive). */
export function latest(log: Log, upTo: Index, above: Index = log.base.index): Found | undefined {
  for (let index = upTo; index > Math.max(above, log.base.index); index--) {
    const command = entryAt(log, index)?.command
    if (command === undefined || !isConfiguration(command)) continue

    const { voters, oldVoters } = command
    return { index, configuration: { voters, oldVoters } }
  }
  return undefined
}

function entryAt({ base, entries }: Log, index: Index): Entry | undefined {
  return entries[index - base.index - 1]
}
