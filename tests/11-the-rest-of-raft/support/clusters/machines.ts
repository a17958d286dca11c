/**
 * The suite's own state machines and snapshots, with which it checks compaction, snapshot transfers and reads. "Section
 * 7" and "Figure 13" refer to the Raft paper.
 */
import { show } from "#suite"
import { isDeepStrictEqual } from "node:util"
import type { Index, Json, ServerId, Term } from "../../../../projects/03-planning/contract.ts"
import type {
  FullEffect,
  FullNode,
  InstallSnapshot,
  Snapshot,
} from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { entryOf } from "../../../support/raft/build.ts"
import { failProperty } from "../../../support/simulated-cluster/safety-monitor.ts"
import { isConfiguration, sortedLists } from "../configurations.ts"

/**
 * The state machines of a cluster's servers. Each machine is a list of the commands applied to it, so a test can tell
 * which entries a snapshot contains or a read has seen.
 */
export class Machines {
  readonly #applied = new Map<ServerId, readonly Json[]>()
  /** The committed commands, in order. `SafetyMonitor` checks that they are the same on all servers. */
  readonly #commands: Json[] = []
  /**
   * The commands in each snapshot, keyed by `data`. Each snapshot's `data` is unique, so mixing chunks of two snapshots
   * is detected.
   */
  readonly #snapshots = new Map<string, readonly Json[]>()
  /** For each read, the highest commitIndex of any server when the read arrived. */
  readonly #reads = new Map<number, Index>()
  /** The results of the reads that were served or refused. */
  readonly readResults = new Map<number, "readable" | "notReadable">()

  /** Adds a server in its initial state. If its log is compacted, its snapshot contains the removed entries. */
  begin(node: FullNode): void {
    const { lastIncludedIndex, lastIncludedTerm, data } = node.snapshot
    this.#snapshots.set(data, this.#commandsUpTo(lastIncludedIndex, lastIncludedTerm))
    this.restart(node)
  }

  /** Restarts a server's machine from its snapshot. */
  restart({ id, snapshot }: FullNode): void {
    this.#applied.set(id, this.#requireContents(id, snapshot))
  }

  /** The `data` of a new snapshot of the given server's machine at `index`. */
  writeSnapshot(id: ServerId, index: Index, length: number): string {
    const data = uniqueText(`${id} up to ${index}, no. ${this.#snapshots.size}`, length)
    this.#snapshots.set(data, (this.#applied.get(id) ?? []).slice(0, index))
    return data
  }

  /**
   * Returns the `data` of a snapshot from a server that the test only pretends to run, such as the sender of a test's
   * `InstallSnapshot`. The same arguments always give the same data.
   */
  externalSnapshotData(id: ServerId, index: Index, term: Term, length: number): string {
    const data = uniqueText(`${id} up to ${index}/${term}`, length)
    if (length === 0 || !this.#snapshots.has(data)) this.#snapshots.set(data, this.#commandsUpTo(index, term))
    return data
  }

  /** The commands up to `index`: the committed ones, followed by made-up ones from `term`. */
  #commandsUpTo(index: Index, term: Term): readonly Json[] {
    return Array.from({ length: index }, (_, i) => {
      const isCommitted = i in this.#commands
      const command = isCommitted ? this.#commands[i] : entryOf(i + 1, term).command
      return command ?? null
    })
  }

  /** Records what is committed when a read arrives. The read must see all of it. */
  recordRead(read: number, nodes: readonly FullNode[]): void {
    this.#reads.set(read, Math.max(...nodes.map(({ commitIndex }) => commitIndex)))
  }

  /** Applies a step's effects to the server's machine, and checks its snapshot and lastApplied. */
  step(before: FullNode, after: FullNode, effects: readonly FullEffect[]): void {
    for (const effect of effects) this.#applyEffect(after, effect)
    if (after.snapshot !== before.snapshot) this.#requireContents(after.id, after.snapshot)
    checkSnapshot(before, after)

    const applied = this.#applied.get(after.id)?.length
    if (applied !== after.lastApplied) {
      failProperty(
        "The state machine matches lastApplied (section 7)",
        `${after.id} has lastApplied ${after.lastApplied}, but its machine has ${applied} entries`,
      )
    }
  }

  #applyEffect(node: FullNode, effect: FullEffect): void {
    const { id } = node
    switch (effect.type) {
      case "apply":
        this.#commands[effect.index - 1] = effect.entry.command
        this.#applied.set(id, [...(this.#applied.get(id) ?? []), effect.entry.command])
        return
      case "restore":
        this.#restore(id, effect.snapshot)
        return
      case "readable":
        this.#checkRead(node, effect.read)
        this.#finishRead(id, effect.read, "readable")
        return
      case "notReadable":
        this.#finishRead(id, effect.read, "notReadable")
        return
      case "send":
        if (effect.message.type === "InstallSnapshot") checkChunk(node.snapshot, effect.message)
        return
      default:
    }
  }

  /** Returns the commands in a snapshot. Fails if no server has written that snapshot. */
  #requireContents(id: ServerId, { lastIncludedIndex, data }: Snapshot): readonly Json[] {
    const commands = this.#snapshots.get(data)
    if (commands?.length === lastIncludedIndex) return commands

    return failProperty(
      "A snapshot is installed whole, or not at all, and contains the result of all its entries (section 7)",
      `${id} has a snapshot up to ${lastIncludedIndex} that no server has written: ${show(data)}`,
    )
  }

  #restore(id: ServerId, snapshot: Snapshot): void {
    const commands = this.#requireContents(id, snapshot)
    const { configuration, lastIncludedIndex } = snapshot
    const last = commands.findLast(isConfiguration)
    if (last && !isDeepStrictEqual(sortedLists(last), sortedLists(configuration))) {
      failProperty(
        "A snapshot has the configuration that was in force after its last entry (section 7)",
        `${id} restored a snapshot up to ${lastIncludedIndex} with ${show(configuration)}; the last configuration up to that index is ${show(last)}`,
      )
    }

    this.#applied.set(id, commands)
  }

  /** Checks that a read sees everything that was committed on any server when the read arrived (section 8). */
  #checkRead({ id }: FullNode, read: number): void {
    const due = this.#reads.get(read) ?? 0
    const applied = this.#applied.get(id)?.length ?? 0
    if (applied >= due) return

    failProperty(
      "A read sees every write that was committed before the read arrived (section 8)",
      `${id} replies to read ${read} when its state machine has applied entries up to ${applied}; when the read arrived, entry ${due} was already committed`,
    )
  }

  #finishRead(id: ServerId, read: number, result: "readable" | "notReadable"): void {
    if (this.readResults.has(read) || !this.#reads.has(read)) {
      const fault = this.readResults.has(read) ? "already had a reply" : "was never sent to it"
      failProperty("Every read is answered once", `${id} replies to read ${read}, which ${fault}`)
    }
    this.readResults.set(read, result)
  }
}

/**
 * A string of the given length that is unique to `name` and has no repeated passages. It includes non-ASCII characters,
 * so it has more bytes than characters.
 */
export function uniqueText(name: string, length: number): string {
  if (lastText.name !== name || lastText.text.length !== length) lastText = { name, text: newText(name, length) }
  return lastText.text
}

/** A cache for `uniqueText`, because consecutive tests often need the same long text. */
let lastText = { name: "", text: "" }

function newText(name: string, length: number): string {
  const words: string[] = []
  for (let size = 0, i = 0; size < length; i++) {
    const word = `${name} ${i} é☃; `
    words.push(word)
    size += word.length
  }
  return words.join("").slice(0, length)
}

/** The most characters in one chunk of a snapshot, as the contract specifies. */
export const maxChunk = 65_536

/** Checks that a snapshot chunk matches its sender's state (Figure 13). */
export function checkChunk(snapshot: Snapshot, chunk: InstallSnapshot): void {
  const fault = findFault(snapshot, chunk)
  if (fault === undefined) return

  const { from, to, offset, data } = chunk
  failProperty(
    "A chunk of a snapshot matches its sender's state (Figure 13)",
    `${fault}: the chunk from ${from} to ${to}, ${offset} to ${offset + data.length} of ${snapshot.data.length} characters`,
  )
}

/** Returns what is wrong with a chunk of `snapshot`, or undefined if nothing is. */
function findFault(snapshot: Snapshot, chunk: InstallSnapshot): string | undefined {
  if (chunk.lastIncludedIndex !== snapshot.lastIncludedIndex || chunk.lastIncludedTerm !== snapshot.lastIncludedTerm) {
    return "lastIncludedIndex and lastIncludedTerm do not match its snapshot"
  }
  if (!isDeepStrictEqual(sortedLists(chunk.configuration), sortedLists(snapshot.configuration))) {
    return "the configuration is not the snapshot's"
  }

  const end = chunk.offset + chunk.data.length
  if (snapshot.data.slice(chunk.offset, end) !== chunk.data) return "its data differs from the snapshot at this offset"
  if (chunk.data.length > maxChunk) return `it has more than ${maxChunk} characters`

  const isTooShort = chunk.data.length < maxChunk / 4 && chunk.probe === undefined && end < snapshot.data.length
  if (isTooShort) return `it has fewer than ${maxChunk / 4} characters, although more are left`
  if (chunk.done && end !== snapshot.data.length) return "it has `done` set but is not the last chunk"
  return undefined
}

/** Checks that the log starts where the snapshot ends, and that this point never moves backwards. */
function checkSnapshot(before: FullNode, { id, log, snapshot }: FullNode): void {
  const { lastIncludedIndex: index, lastIncludedTerm: term } = snapshot
  if (log.base.index !== index || log.base.term !== term) {
    failProperty(
      "The log begins where the snapshot ends (section 7)",
      `${id} has a snapshot up to (${index}, ${term}), and a log that starts after (${log.base.index}, ${log.base.term})`,
    )
  }
  if (index < before.snapshot.lastIncludedIndex) {
    failProperty(
      "A snapshot is never replaced by an older one (section 7)",
      `${id} went from a snapshot up to ${before.snapshot.lastIncludedIndex} to one up to ${index}`,
    )
  }
}
