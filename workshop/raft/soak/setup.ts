import { mkdirSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { root, stages, UsageError } from "../../lib/stages.ts"
import { bundleServer } from "../../run/bundle.ts"
import { findBug, loadMutants, codeSourceOf } from "../../run/load-mutants.ts"
import { reference } from "../../run/code-source.ts"
import { isNamed } from "../../suite/mutants.ts"

/** Everything about a run except its faults. */
export interface Setup {
  /** The command that starts a server. */
  readonly server: readonly string[]
  /** Determines the clients' requests, the number of servers and their options. */
  readonly seed: number
  readonly folder: string
}

export const serversOf = (seed: number): 3 | 5 => (seed & 4 ? 5 : 3)

export async function prepare(project: number, bug: string | undefined, seed: number, folder: string): Promise<Setup> {
  const [node = "", ...program] = await bundleReference(project, bug, join(folder, "program"))
  const faults = ["--import", join(root, "workshop/raft/soak/server-faults.js")]
  const flags = project === 11 ? flagsOf11(seed, folder) : []
  return { server: [node, ...faults, ...program, ...flags], seed, folder: join(folder, "data") }
}

/** Logs are compacted often. The seed determines whether servers use leases for reads, and whether they have a secret. */
function flagsOf11(seed: number, folder: string): readonly string[] {
  const secret = join(folder, "secret")
  writeFileSync(secret, "a secret of this cluster\n")
  return ["--compact-at", "100", ...(seed & 1 ? ["--lease"] : []), ...(seed & 2 ? ["--secret-file", secret] : [])]
}

/**
 * Bundles a server of the reference, since a bundle starts much faster.
 * @param bug  a planted bug of this project, or of projects 4 to 7
 * @returns the command that starts the server
 */
export async function bundleReference(
  project: number,
  bug: string | undefined,
  folder: string,
): Promise<readonly string[]> {
  const stage = stages[project - 1]
  if (!stage) throw new UsageError(`unknown project ${project}`)
  const own = loadMutants(stage).bugs.find((each) => isNamed(each, bug ?? ""))
  const planted = own ? { stage, bug: own } : bug === undefined ? undefined : findBug(bug)
  mkdirSync(folder, { recursive: true })
  const { server } = await bundleServer(stage, planted ? codeSourceOf(planted.stage, planted.bug) : reference, folder)
  return server
}
