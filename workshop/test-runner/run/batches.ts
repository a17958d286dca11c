/** Decides in which order tests run, and which of them share a process. */
import { Random } from "../../lib/random.ts"
import type { TestInfo } from "../suite/protocol.ts"

/**
 * Shuffles the tests that have the same group and category (see `categoryOf`). The groups keep their order, so that the
 * first ones run even if time runs out.
 */
export function shuffled(
  batches: readonly Batch[],
  seed: number,
  categoryFor: (test: TestInfo) => string,
): readonly Batch[] {
  const random = new Random(seed)
  const keyed = batches.map((batch) => {
    const [test] = batch
    const groupStart = batches.findIndex(
      ([first]) => first.group === test.group && categoryFor(first) === categoryFor(test),
    )
    return { batch, sortKey: groupStart + random.next() }
  })
  return keyed.toSorted((a, b) => a.sortKey - b.sortKey).map(({ batch }) => batch)
}

/** The estimated running time of a test that has longer time limits, as a multiple of an ordinary test's. */
const longTestWeight = 10

/** Whether a test takes no longer than an ordinary one, even if its limits are longer. */
export const isQuick = (test: TestInfo): boolean => weightOf([test]) <= 1

function weightOf(batch: Batch): number {
  const [{ weight, timeFactor }] = batch
  const weightPerTest = timeFactor > 1 ? longTestWeight : 1
  return weight ?? batch.length * weightPerTest
}

/**
 * Assigns the tests to processes in advance, so that which of them share a process does not depend on how fast the
 * machine is.
 * @param keepsQuickTogether  whether the first process gets all quick tests, so that the others start only if a slow
 *   test runs
 */
export function inQueues(
  batches: readonly Batch[],
  concurrency: number,
  keepsQuickTogether = false,
): readonly (readonly TestInfo[])[] {
  const queues = Array.from({ length: concurrency }, () => ({ weight: 0, assigned: new Set<Batch>() }))
  for (const batch of batches.toSorted((a, b) => weightOf(b) - weightOf(a))) {
    if (keepsQuickTogether && isQuick(batch[0])) {
      queues[0]?.assigned.add(batch)
      continue
    }

    const lightest = queues.reduce((best, queue) => (queue.weight < best.weight ? queue : best))
    lightest.weight += weightOf(batch)
    lightest.assigned.add(batch)
  }
  return queues.map(({ assigned }) => batches.filter((batch) => assigned.has(batch)).flat())
}

/** A test, and those that must follow it in the same process. */
type Batch = [TestInfo, ...TestInfo[]]

export function inBatches(tests: readonly TestInfo[]): readonly Batch[] {
  const batches: Batch[] = []
  for (const test of tests) {
    const last = batches.at(-1)
    if (test.afterPrevious && last) last.push(test)
    else batches.push([test])
  }
  return batches
}
