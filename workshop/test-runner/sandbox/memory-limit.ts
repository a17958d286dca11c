/** Limits the memory of a process that runs a student's code, so that a leak fails a test and spares the machine. */
import type { Failure } from "../suite/protocol.ts"
import { processesFrom, samplingInterval } from "../timeouts/processes.ts"

/** The limit in `workshop test`, and the default in grading. */
export const defaultMemoryMiB = 2_048

/** JavaScript's heap gets half of a process's memory. Buffers, and the processes that it starts, need the rest. */
const heapOf = (memoryMiB: number): number => Math.floor(memoryMiB / 2)

export const heapLimitFlag = (memoryMiB: number): string => `--max-old-space-size=${heapOf(memoryMiB)}`

/** Whether this error output is how V8 begins its report on a full heap, after which it ends the process. */
export const reportsFullHeap = (text: string): boolean => text.includes("<--- Last few GCs --->")

export function outOfMemory(memoryMiB: number): Failure {
  const limit = `${heapOf(memoryMiB)} MiB for objects and arrays, and ${memoryMiB} MiB in all`
  return {
    kind: "crashed",
    summary: `your code ran out of memory (the limit is ${limit}): look for a list or a map that only grows`,
  }
}

/**
 * Calls `onExceeded` if a process and its descendants use more than the limit. Windows does not say what they use.
 * @returns a function that ends the watch
 */
export function watchMemory(pid: number, memoryMiB: number, onExceeded: () => void): () => void {
  const check = async (): Promise<void> => {
    const all = (await processesFrom(pid)) ?? []
    const used = all.reduce((sum, { memory }) => sum + memory, 0)
    if (used > memoryMiB) onExceeded()
  }

  const timer = setInterval(() => void check(), 5 * samplingInterval).unref()
  return () => clearInterval(timer)
}
