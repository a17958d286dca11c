/**
 * The operator's procedures in docs/reference/operating.md, for project 11 servers. A test checks that they run the
 * commands that the page gives.
 */
import { mkdirSync, renameSync, rmSync } from "node:fs"
import { join } from "node:path"
import type { LocalCluster } from "../../raft/cluster/local-cluster.ts"
import { pollUntil, ClusterViolation } from "../../raft/cluster/violation.ts"

/**
 * Follows the section "A lost or damaged folder": the servers join the cluster again without their files. They must be
 * stopped first.
 */
export async function rejoin(cluster: LocalCluster, ids: readonly string[]): Promise<void> {
  for (const id of ids) {
    hideFiles(cluster, id)
    cluster.start(id, ["--join"])
  }

  // Repeat the command until it works. Before the leader has heard from the new server, it takes the name for the old
  // member, and sees nothing to change.
  for (const id of ids) {
    await pollUntil(`${id} to be a voter again`, async () => {
      await setMembers(cluster, cluster.ids)
      const members = await cluster.console(id, "members")
      return members === cluster.ids.join(", ") ? true : undefined
    })
  }
}

/** Follows the first part of the section "Backup and restore": stops a server and writes its state to `file`. */
export async function backUp(cluster: LocalCluster, id: string, file: string): Promise<void> {
  await stop(cluster, id)
  cluster.start(id, ["--backup", file])

  const exitCode = await cluster.exited(id)
  if (exitCode !== 0) {
    throw new ClusterViolation(`the backup failed:\n${cluster.linesOf(id).join("\n")}`)
  }
}

/** Follows the second part of the section "Backup and restore": starts a new cluster from the backup in `file`. */
export async function restore(cluster: LocalCluster, file: string): Promise<void> {
  const [first = "", ...others] = cluster.ids
  for (const id of cluster.ids) await stop(cluster, id)
  for (const id of cluster.ids) hideFiles(cluster, id)

  cluster.start(first, ["--restore", file])
  await cluster.leader([first])

  for (const id of others) cluster.start(id, ["--join"])
  await setMembers(cluster, cluster.ids)
}

/** Stops a server as an operator would, and waits until it has exited. */
export async function stop(cluster: LocalCluster, id: string): Promise<void> {
  if (cluster.healthOf(id) !== "running") return

  await cluster.ready(id)
  cluster.stop(id)
  await cluster.exited(id)
}

/**
 * Follows the section "Changing the members", and waits until the members are `wanted`. The command is not repeated
 * while a change is in progress, because that would restart the change. The exception is a change that is stuck waiting
 * for a server that has lost its folder.
 */
export async function setMembers(cluster: LocalCluster, wanted: readonly string[]): Promise<void> {
  await pollUntil(`the members to be ${wanted.join(", ")}`, async () => {
    const leader = await cluster.currentLeader()
    if (leader === undefined) return undefined

    const now = await cluster.console(leader, "members")
    if (now === wanted.join(", ")) return true

    const settledOrStuck = /^[n\d, ]+$|on another folder/
    if (now !== null && settledOrStuck.test(now)) await cluster.console(leader, "members", ...wanted)
    return undefined
  })
}

/**
 * Moves a server's files out of the way.
 * @returns a function that restores them
 */
export function hideFiles(cluster: LocalCluster, id: string): () => void {
  const { folder } = cluster.options
  const away = join(folder, `away-${id}`)
  rmSync(away, { recursive: true, force: true })
  mkdirSync(away)

  const names = cluster.filesOf(id)
  for (const name of names) renameSync(join(folder, name), join(away, name))

  return () => {
    for (const name of names) renameSync(join(away, name), join(folder, name))
  }
}
