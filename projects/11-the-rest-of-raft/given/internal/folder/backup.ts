/**
 * Provided. A backup is one file: a line with a checksum, then the state machine's state. It has no votes and no log,
 * so it cannot be mistaken for a server's folder. Restoring it begins another cluster.
 */
import { lastIndex, lastTerm } from "#04-the-log"
import { createHash } from "node:crypto"
import { once } from "node:events"
import { existsSync } from "node:fs"
import { connect } from "node:net"
import { join } from "node:path"
import type { Address, ServerOptions } from "../../../../10-the-system/contract.ts"
import type { ServerCode } from "../../../contract.ts"
import { adviceFor } from "./advice.ts"
import { draftOf, readText, replaceText } from "./files.ts"
import { limits, read, write } from "../../machine.ts"
import { hasIdentity } from "../members/identity.ts"
import { newMember } from "../members/names.ts"
import { firstSaved, startNode } from "../../node.ts"
import { readOwnDisk, type FirstStart } from "./own-disk.ts"

const heading = (data: string): string => `raft backup ${createHash("sha256").update(data).digest("hex")}\n`

/**
 * Writes the state after the last entry in a stopped server's log to `file`.
 * @throws Error if the server is running, its folder is lost or damaged, its log is empty, or the file exists
 */
export async function backUp(code: ServerCode, options: ServerOptions, file: string): Promise<void> {
  const { cluster, id, data, log = () => undefined } = options
  const taken = [file, draftOf(file)].find((path) => existsSync(path))
  if (taken !== undefined) throw new Error(`${taken} already exists: choose another name for the backup`)

  const saved = await readOwnDisk({ openStorage: code.openStorage, data, id, log })
  if (lastIndex(saved.log) === 0) {
    throw new Error(`${id} has no entries yet, so a backup would be empty. Back up the leader`)
  }

  // The server does not know which of its entries are committed. Any of them may have been acknowledged, so all are
  // applied.
  const node = { ...startNode(id, saved), commitIndex: lastIndex(saved.log) }
  const replicaOptions = { ...limits, step: code.stepWith([]), cluster, compactAt: Number.POSITIVE_INFINITY }
  // Any input makes the replica apply what is committed.
  const { replica } = code.handleAll(replicaOptions, code.startFullReplica(node), [{ type: "heartbeatTimeout" }])

  const state = write(replica.service.machine)
  replaceText(file, heading(state) + state)

  const term = lastTerm(node.log)
  log(`${file} has ${id}'s state up to entry ${String(node.commitIndex)}, which is from term ${String(term)}`)
}

/**
 * Returns what this server needs to start a new cluster that has the state in `file`, and this server as its only
 * voter.
 * @throws Error if another server is still running or has its folder, or the file is not a complete backup
 */
export async function restoreFrom(file: string, options: ServerOptions): Promise<FirstStart> {
  const { data: folders, id } = options
  // Skip this check if the folder has been used. `openOwnDisk` will refuse it, with better advice for an operator who
  // has repeated the command by mistake.
  if (!hasIdentity(join(folders, id))) await requireOldClusterGone(options)

  const text = readText(file)
  const state = text.slice(text.indexOf("\n") + 1)
  if (!text.startsWith(heading(state))) throw new Error(`${file} is damaged, or was not written by --backup`)

  const machine = read(state)
  // Clients may still use sessions that were opened after the backup, so their numbers must not be given out again. The
  // counter therefore jumps to the time in microseconds, which grows faster than sessions can be opened.
  const opened = Math.max(machine.opened, 1_000 * Date.now())
  const data = write({ ...machine, sessions: {}, opened })

  const member = newMember(id)
  const { snapshot } = firstSaved([member])
  const restored = {
    currentTerm: 1,
    votedFor: null,
    log: { base: { index: 1, term: 1 }, entries: [] },
    snapshot: { ...snapshot, lastIncludedIndex: 1, lastIncludedTerm: 1, data },
  }
  return { option: "--restore", identity: { member, cluster: { founder: member }, founders: [] }, restored }
}

/**
 * Throws if another server of the old cluster is still running or still has its folder, because it could run next to
 * the restored cluster. Folders on other machines cannot be detected.
 */
async function requireOldClusterGone({ cluster, data, id }: ServerOptions): Promise<void> {
  const refusal = (problem: string): Error =>
    new Error(
      `${problem}, so the cluster may have writes that the backup lacks. ` +
        `If only ${id}'s folder is lost, or another server has been restored already, do not restore. ` +
        `${adviceFor(id)} ` +
        'If most folders are lost, back up the others first: see "Recovering from the remaining folders". ' +
        "To discard everything since the backup, first stop all servers and move all their folders out of the way: " +
        'see "Backup and restore".',
    )

  const others = Object.entries(cluster).filter(([name]) => name !== id)
  for (const [name, { client }] of others) {
    if (await isListening(client)) throw refusal(`${name} is still running`)

    const folder = join(data, name)
    if (hasIdentity(folder)) throw refusal(`${name} still has its folder, ${folder}`)
  }
}

async function isListening(address: Address): Promise<boolean> {
  const socket = connect(address)
  try {
    await once(socket, "connect", { signal: AbortSignal.timeout(3_000) })
    return true
  } catch {
    return false
  } finally {
    socket.destroy()
  }
}
