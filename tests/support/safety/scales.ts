/**
 * The sizes at which the safety tests repeat their scripted runs (see `scripted-runs.ts`).
 *
 * Some code is unsafe only beyond a limit: it looks for a conflict among the last 1,000 entries, or keeps votes in a
 * 32-bit mask. Such a bug shows only if a size is large *and* the server is in the right situation. Random runs rarely
 * have both, because large runs are slow, and there is time for only a few. So a script goes through the dangerous
 * situations, and is repeated with one size at a time taken through all its orders of magnitude.
 */
import type { Entry, Index, Json, ServerId, Term } from "../../../projects/03-planning/contract.ts"
import { entryOf, servers } from "../raft/build.ts"
import { roundNumbers } from "./choices.ts"
import type { Members } from "./members.ts"
import type { ScriptedRun, Trace } from "./safety-test.ts"

/** A command that is large in some way, and the words with which a failure refers to it. */
interface LargeCommand {
  readonly description: string
  readonly value: Json
}

/** The sizes of everything in one scripted run. */
export interface Scale {
  /** The length of each stretch of a log, such as the entries that two logs share, or those in which they differ. */
  readonly entries: number
  /** How often an event is repeated, such as a timeout during an outage. Code might count events to measure time. */
  readonly repeats: number
  /** A round number that the run's indexes and terms cross, or 0 if its logs begin at index 1. */
  readonly crossing: number
  /** By how much the term of a leader exceeds that of the leader before it. */
  readonly termGap: number
  /** The cluster. The server under test is n1, which need not have a vote. */
  readonly members: Members
  readonly largeCommand?: LargeCommand
}

const smallScale: Scale = {
  entries: 3,
  repeats: 1,
  crossing: 0,
  termGap: 2, // the smallest gap that leaves a term for a rival, as in Figure 8
  members: { voters: servers(3), oldVoters: [] },
}

/** The upper ends of the sizes. Each is a little above a limit that a programmer might choose. */
const largest = {
  entries: 17_000,
  repeats: 1_100,
  servers: 70,
  characters: 5_000_000,
  items: 12_000,
  keys: 1_100,
  depth: 300,
}

/** Returns `max`, a tenth of it, a tenth of that, and so on, with the smallest number first. */
function magnitudesUpTo(max: number): readonly number[] {
  const magnitudes = []
  for (let size = max; size > smallScale.entries; size = Math.floor(size / 10)) magnitudes.unshift(size)
  return magnitudes
}

/**
 * All small clusters: one to four voters, with or without n1, and with or without a membership change. Code that treats
 * one of them as a special case, such as a cluster with a single voter, easily gets its neighbours wrong.
 */
function smallClusters(): readonly Members[] {
  const withoutN1 = (count: number): readonly ServerId[] => servers(count + 1).slice(1)
  const voterLists = [1, 2, 3, 4].flatMap((count) => [servers(count), withoutN1(count)])
  const oldVoterLists = [[], ["n1"], ["n6"], ["n1", "n6", "n7"]]
  return voterLists.flatMap((voters) => oldVoterLists.map((oldVoters) => ({ voters, oldVoters })))
}

function largeCommands(): readonly LargeCommand[] {
  const numbers = (count: number) => Array.from({ length: count }, (_, i) => i)
  const nested = (depth: number): Json => {
    if (depth === 0) return "x"
    return depth % 2 === 0 ? [nested(depth - 1)] : { x: nested(depth - 1) }
  }

  return [
    ...magnitudesUpTo(largest.characters).map((length) => ({
      description: `a string of ${length} characters`,
      value: "x".repeat(length),
    })),
    ...magnitudesUpTo(largest.items).map((count) => ({
      description: `an array of ${count} numbers`,
      value: numbers(count),
    })),
    ...magnitudesUpTo(largest.keys).map((count) => ({
      description: `an object with ${count} keys`,
      value: Object.fromEntries(numbers(count).map((i) => [`key${i}`, i])),
    })),
    ...magnitudesUpTo(largest.depth).map((depth) => ({
      description: `nested ${depth} levels deep`,
      value: nested(depth),
    })),
  ]
}

/** For each size, all the values that it takes while the others stay small. */
const valuesOf: { readonly [Size in keyof Scale]-?: () => readonly Pick<Scale, Size>[] } = {
  entries: () => magnitudesUpTo(largest.entries).map((entries) => ({ entries })),
  repeats: () => magnitudesUpTo(largest.repeats).map((repeats) => ({ repeats })),
  crossing: () => roundNumbers.map((crossing) => ({ crossing })),
  termGap: () => roundNumbers.map((termGap) => ({ termGap })),
  members: () => {
    const large = magnitudesUpTo(largest.servers).map((count) => ({ voters: servers(count), oldVoters: [] }))
    return [...smallClusters(), ...large].map((members) => ({ members }))
  },
  largeCommand: () => largeCommands().map((largeCommand) => ({ largeCommand })),
}

/** Returns the runs of a script: one for each value of each of the given sizes. */
export function atEveryScale<T>(
  script: (scale: Scale, trace: Trace) => Iterable<T>,
  sizes: readonly (keyof Scale)[],
): readonly ScriptedRun<T>[] {
  const scales = sizes.flatMap((size): readonly Partial<Scale>[] => valuesOf[size]())

  return scales.map((scale) => ({
    script: (trace) => {
      const { largeCommand } = scale
      if (largeCommand) trace.push(() => `one of the commands is ${largeCommand.description}`)
      return script({ ...smallScale, ...scale }, trace)
    },
  }))
}

/** A long stretch has only this many different entries, each repeated. That makes it quick to build and to compare. */
const maxDifferentEntries = 1_100

/**
 * Returns `count` entries that begin at index `first`.
 * @param termOf  gives the term of the nth different entry, counting from 0
 */
export function stretchOf(first: Index, count: number, termOf: (nth: number) => Term): readonly Entry[] {
  const copies = Math.ceil(count / maxDifferentEntries)

  const entries: Entry[] = []
  for (let nth = 0; entries.length < count; nth++) {
    const entry = entryOf(first + entries.length, termOf(nth))
    for (let i = 0; i < copies && entries.length < count; i++) entries.push(entry)
  }
  return entries
}

/**
 * Returns the entries that the leader of `term` appends in a run, from index `first` on. A large command stands between
 * small ones, because code that limits the size of a batch may skip it and go on with the next.
 */
export function newEntriesOf({ entries: count, largeCommand }: Scale, first: Index, term: Term): readonly Entry[] {
  const entries = stretchOf(first, count, () => term)
  return largeCommand ? entries.with(1, { term, command: largeCommand.value }) : entries
}
