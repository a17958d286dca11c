/** Judges project 7's ticket: whether the other team's Raft still has the symptoms that its operators report. */
import { join, readText } from "#host/files"
import type { Raft } from "../../../projects/08-testing/contract.ts"
import type { Hunting } from "../../../projects/09-simulation/given/hunt.ts"
import { referenceSource, type CodeSource } from "../../test-runner/compile/code-source.ts"
import { UnfinishedWork } from "../../test-runner/progress/progress.ts"
import type { TestingWithInvariants } from "../invariants/with-invariants.ts"
import { loadHunting, loadRaft, loadSecrets, loadTesting } from "../loader/loader.ts"
import { isAboutProgress } from "../simulation/runs.ts"
import { withFrozenInput } from "../wrappers/wrap-raft.ts"
import { withinTime } from "./within-time.ts"

/** For each report, why it is still open, or `undefined` if it is closed. */
export interface OpenReports {
  readonly lostWrite: string | undefined
  readonly noLeader: string | undefined
}

/** A fix that works for three servers may fail for an even number, or for more. */
const sizes = [3, 4, 5]
const schedulesPerSize = 200
const huntsPerSize = 5

export async function judgeTheirRaft(source: CodeSource & { readonly raftFile: string }): Promise<OpenReports> {
  requireOwnParts(readText(join(source.sourceRoot, source.raftFile)))

  const loaded = await loadRaft(source)
  const raft = withFrozenInput(loaded)
  const { theirMistakes } = await loadSecrets()

  const lostWrite = whyUnsafe(await loadTesting(referenceSource), raft)
  const hasStalemate = withinTime("this Raft", () => theirMistakes.hasStalemate(raft))
  if (hasStalemate) return { lostWrite, noLeader: theirMistakes.evidence }

  return { lostWrite, noLeader: whyNotLive(await loadHunting(loaded), raft) }
}

/** With a working Raft one import away, the ticket would be no problem. */
function requireOwnParts(text: string): void {
  const specifiers = [...text.matchAll(/\b(?:from|import)\W{0,3}?["']([^"'\s]+)["']/g)].map(([, path = ""]) => path)
  const other = specifiers.find((path) => !/^#0[34]-|\/contract\.ts$/.test(path))
  if (other !== undefined) throw new UnfinishedWork(`this Raft imports "${other}". Correct the team's own code instead`)
}

function whyUnsafe(testing: TestingWithInvariants, raft: Raft): string | undefined {
  for (const servers of sizes) {
    const search = () => testing.search({ raft, servers, seed: 1, schedules: schedulesPerSize })
    const { found, never } = withinTime("this Raft", search)

    if (found) return `This Raft is still unsafe, in a cluster of ${servers}.`
    if (never.includes("entries are committed in two terms")) return "This Raft hardly commits anything."
  }
  return undefined
}

function whyNotLive({ hunt, swarmNemesis }: Hunting, raft: Raft): string | undefined {
  for (const servers of sizes) {
    for (let seed = 1; seed <= huntsPerSize; seed++) {
      const { violation } = withinTime("this Raft", () => hunt({ seed, servers, raft, nemesis: swarmNemesis }))
      if (violation && isAboutProgress(violation)) return `In the simulator, a cluster of ${servers} does not recover.`
    }
  }
  return undefined
}
