/** Crashes a whole server (replica and storage) at every point while it handles one batch of inputs. */
import { show } from "#suite"
import type { FullInput, FullMessage, FullNode } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import type { CrashOutcome } from "../../../support/disk/disk.ts"
import { DiskCluster, type DiskClusterOptions } from "../clusters/disk-cluster.ts"

/** What happened before a crash, and the state after it. */
interface CrashResult {
  /** The messages and replies sent before the crash. */
  readonly sent: readonly FullMessage[]
  readonly replies: readonly string[]
  readonly node: FullNode
  readonly cluster: DiskCluster
  readonly description: string
}

/**
 * Delivers the `earlier` batches of inputs to n1, and then crashes it at each point of `batch`: before every change to
 * the disk, and between any two outputs. After each crash, n1 restarts from every state that the crash could have left
 * on disk.
 */
export function* everyCrash(
  options: DiskClusterOptions,
  earlier: readonly (readonly FullInput<string>[])[],
  batch: readonly FullInput<string>[],
): Generator<CrashResult> {
  for (const where of ["before a change to the disk", "between two outputs"] as const) {
    let isPastLastPoint = false
    for (let count = 0; !isPastLastPoint; count++) {
      let outcomes = 1 // the number of possible disk states, which is known after the first crash at this point
      for (let outcome = 0; outcome < outcomes; outcome++) {
        const crash = crashOnce(options, earlier, batch, { where, count, outcome })
        isPastLastPoint = crash.isPastLastPoint
        outcomes = crash.outcomes
        yield crash
      }
    }
  }
}

interface CrashPoint {
  readonly where: "before a change to the disk" | "between two outputs"
  /** The number of that change or output. */
  readonly count: number
  /** Which of the possible disk states the crash leaves behind. */
  readonly outcome: number
}

function crashOnce(
  options: DiskClusterOptions,
  earlier: readonly (readonly FullInput<string>[])[],
  batch: readonly FullInput<string>[],
  { where, count, outcome }: CrashPoint,
): CrashResult & { readonly outcomes: number; readonly isPastLastPoint: boolean } {
  let diskStates: readonly CrashOutcome[] = []
  let outputsSoFar: number | undefined // counted only during the last batch
  const cluster = new DiskCluster(["n1"], {
    ...options,
    shouldCrash: () => outputsSoFar !== undefined && outputsSoFar++ === count,
    filesAfterCrash: (disk) => {
      diskStates = [...disk.outcomes()]
      return diskStates[outcome]?.files ?? disk.durable
    },
  })
  for (const inputs of earlier) cluster.handle("n1", ...inputs)

  const replies: string[] = []
  cluster.onReply = (client, reply) => replies.push(`${client}: ${show(reply)}`)
  cluster.loseAll()

  const { disk } = cluster.process("n1")
  if (where === "between two outputs") outputsSoFar = 0
  else disk.crashAt = disk.changes + count
  cluster.handle("n1", ...batch)
  outputsSoFar = undefined

  // If n1 is still up, the batch ended before crash point number `count`. Crash n1 now, which is the last case to try.
  const isPastLastPoint = cluster.isUp("n1")
  if (isPastLastPoint) cluster.crash("n1")
  const sent = cluster.inFlight
  cluster.boot("n1")

  const description = `a crash ${where}: ${diskStates[outcome]?.description ?? ""}\n${cluster.trace()}`
  return {
    sent,
    replies,
    node: cluster.node("n1"),
    cluster,
    description,
    outcomes: diskStates.length,
    isPastLastPoint,
  }
}
