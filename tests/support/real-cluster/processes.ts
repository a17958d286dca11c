/** Helpers that run the student's servers as separate processes. */
import { awaiting, fail, settings, type After } from "#suite"
import { LocalCluster } from "../../../workshop/raft/cluster/local-cluster.ts"
import { ClusterViolation } from "../../../workshop/raft/cluster/violation.ts"
import { tempFolder } from "./cluster.ts"
import { NotImplemented } from "../../../projects/not-implemented.ts"

interface Options {
  /** Additional flags for each server. */
  readonly flags?: readonly string[]
  /** Whether servers can be cut off with `isolate`. If so, all messages pass through this process, which is slower. */
  readonly canBePartitioned?: boolean
}

/** Sets up the student's servers to run as processes, without starting them. */
export async function prepare(
  after: After,
  { flags = [], canBePartitioned = false }: Options = {},
): Promise<LocalCluster> {
  const { server } = settings()
  if (server.length === 0) fail("missing", "the project has no server.ts")
  return await LocalCluster.open(after, [...server, ...flags], tempFolder(after), { canBePartitioned })
}

/** Starts three servers and waits until all of them respond. */
export async function startProcesses(after: After, options?: Options): Promise<LocalCluster> {
  const cluster = await prepare(after, options)
  // An unimplemented server exits immediately. If the first one does, the others are not started.
  const [first = "", ...others] = cluster.ids
  await start(cluster, [first], "--new")
  await start(cluster, others, "--new")
  return cluster
}

/** Starts servers and waits until they respond. */
export async function start(cluster: LocalCluster, ids: readonly string[], ...flags: readonly string[]): Promise<void> {
  for (const id of ids) cluster.start(id, flags)
  await awaitOrFail(`${ids.join(", ")} to respond`, Promise.all(ids.map((id) => cluster.ready(id))))
}

/** Waits until the given servers agree on a leader, and returns it. */
export function leaderOf(cluster: LocalCluster, among = cluster.ids): Promise<string> {
  return awaitOrFail(`a leader among ${among.join(", ")}`, cluster.leader(among))
}

/**
 * Fails with "not written" if a server's output shows that it called a function that the student has not written yet.
 */
export function assertWritten(lines: readonly string[]): void {
  const unwritten = lines.find((line) => line.includes(NotImplemented.phrase))
  if (unwritten !== undefined) fail("not-written", unwritten.trim())
}

/** Waits for a promise. A `ClusterViolation` becomes a test failure. */
export async function awaitOrFail<T>(awaited: string, promise: Promise<T>, scenario?: string): Promise<T> {
  try {
    return await awaiting(awaited, promise)
  } catch (error) {
    if (!(error instanceof ClusterViolation)) throw error

    const [summary = "", ...details] = error.message.split("\n")
    assertWritten(details)
    const lines = scenario === undefined ? details : [scenario, ...details]
    return fail("wrong-result", summary, { scenario: lines.join("\n") })
  }
}
