/**
 * Checks that each ticket that ends a project can be won, and that an untouched or a trivial answer does not win it.
 */
import type { RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Always } from "../../../projects/08-testing/contract.ts"
import type { Stage } from "../../course/stages.ts"
import { theirRaft } from "../../course/their-raft.ts"
import { fiveRaftsTicket, theirRaftTicket, writeCostTicket } from "../../course/tickets.ts"
import { sourceWithRaft } from "../../raft/loader/find-code.ts"
import { loadReplica, loadSecrets, loadTesting } from "../../raft/loader/loader.ts"
import { examineFiveRafts, type Accusation, type Fuzzer } from "../../raft/tickets/five-rafts.ts"
import { judgeTheirRaft } from "../../raft/tickets/their-raft.ts"
import { costSame, countCosts, leastCosts, reproduces } from "../../raft/tickets/write-cost.ts"
import { referenceSource } from "../../test-runner/compile/code-source.ts"
import type { Edit } from "../../test-runner/suite/mutants.ts"

/** For each claim about a ticket, whether it holds. */
type Claims = Readonly<Record<string, boolean>>

async function checkTheirRaft(): Promise<Claims> {
  const { lostWrite, noLeader } = (await loadSecrets()).theirMistakes

  async function openAfter(...edits: readonly Edit[]): Promise<string> {
    const source = { ...sourceWithRaft(theirRaft.original), edits: { [theirRaft.original]: edits } }
    const open = Object.entries(await judgeTheirRaft(source)).filter(([, why]) => why !== undefined)
    return open.map(([name]) => name).join()
  }

  const neverCommits = { find: "const index = indexOnMajority(node)", replace: "const index = 0" }
  const alwaysVotes = { find: " && !knowsMoreThan(request, node)", replace: "" }
  const lowestOfTies = {
    find: "support(index) > support(best) ?",
    replace: "support(index) > support(best) || (support(index) === support(best) && index < best) ?",
  }

  return {
    "both reports are open at first": (await openAfter()) === "lostWrite,noLeader",
    "one fix closes only its own report": (await openAfter(...lostWrite.fix)) === "noLeader",
    "both fixes win": (await openAfter(...lostWrite.fix, ...noLeader.fix)) === "",
    "committing nothing does not win": (await openAfter(neverCommits, ...noLeader.fix)) !== "",
    "voting for anybody does not win": (await openAfter(alwaysVotes, ...lostWrite.fix)) !== "",
    "a fix for three servers only does not win": (await openAfter(lowestOfTies, ...noLeader.fix)) !== "",
  }
}

async function checkFiveRafts(): Promise<Claims> {
  const ours = await loadTesting(referenceSource)

  /** The Rafts that a fuzzer catches, and what it has found in them. */
  async function caughtBy(fuzzer: Fuzzer, servers: number, earlier: Readonly<Record<string, Accusation>> = {}) {
    const findings = await examineFiveRafts({ fuzzer, servers, earlier })
    if ("falseAlarm" in findings) return { isWon: false, earlier: {} }

    const accused = findings.examined.flatMap(({ suspect, accusation }) =>
      accusation ? [[suspect.name, accusation] as const] : [],
    )
    return { isWon: findings.isWon, earlier: Object.fromEntries(accused) }
  }

  const accusesAll: Always = { kind: "always", name: "nothing happens", of: "step", broken: () => "something has" }
  const forgetsOldLeaders: Always = {
    ...accusesAll,
    broken: ({ nodes }) => {
      const leaders = nodes.filter(({ role }) => role === "leader")
      const isOvercounted = ({ id, log }: RaftNode) =>
        leaders.some(({ matchIndex }) => (matchIndex[id] ?? 0) > log.entries.length)
      return nodes.some(isOvercounted) ? "a follower has less than a leader counts" : null
    },
  }
  const figure3 = ours.properties.slice(0, 5)

  const withThree = await caughtBy(ours, 3)
  const withFigure3 = await caughtBy({ ...ours, properties: figure3 }, 5, withThree.earlier)
  const withFive = await caughtBy(ours, 5, withFigure3.earlier)

  return {
    "our fuzzer wins": withFive.isWon,
    "three servers are not enough": !withThree.isWon,
    "the paper's five properties are not enough": !withFigure3.isWon,
    "a property that is too strict does not win": !(
      await caughtBy({ ...ours, properties: [...figure3, forgetsOldLeaders] }, 5, withFigure3.earlier)
    ).isWon,
    "accusing every Raft does not win": !(await caughtBy({ ...ours, properties: [accusesAll] }, 5)).isWon,
  }
}

async function checkWriteCost(): Promise<Claims> {
  const { slowCluster } = await loadSecrets()
  const reference = await loadReplica(referenceSource)
  const theirs = countCosts({ ...reference, handle: slowCluster.slowed(reference.handle) })

  const replication = "solutions/05-log-replication/index.ts"
  const replica = "solutions/10-the-system/replica.ts"
  const costsWith = async (edits: Readonly<Record<string, readonly Edit[]>>) =>
    countCosts(await loadReplica({ ...referenceSource, edits }))

  const needsSave = "before.currentTerm !== after.currentTerm ||"
  const explained = await costsWith({
    [replication]: [{ find: "[from]: matchIndex + 1", replace: "[from]: matchIndex" }],
    [replica]: [{ find: needsSave, replace: `before.commitIndex !== after.commitIndex || ${needsSave}` }],
  })
  const savesAlways = await costsWith({ [replica]: [{ find: needsSave, replace: `before !== after || ${needsSave}` }] })
  const slowLeader = await costsWith({
    [replication]: [{ find: "heartbeats({ ...node, log })", replace: "heartbeats(node)" }],
  })

  return {
    "the reference solution has no gap": costSame(countCosts(reference), leastCosts),
    "a leader that waits for its heartbeat has one": slowLeader.write.heartbeats === 1,
    "two edits explain the slow cluster": Object.values(reproduces(explained, theirs)).every(Boolean),
    "no edit does not explain its entries": !reproduces(leastCosts, theirs).entries,
    "saving after every step does not explain its saves": !reproduces(savesAlways, theirs).saves,
  }
}

const checks = new Map([
  [theirRaftTicket.stage, checkTheirRaft],
  [fiveRaftsTicket.stage, checkFiveRafts],
  [writeCostTicket.stage, checkWriteCost],
])

/** @returns the claims that do not hold, or `undefined` if the project ends with no ticket */
export async function ticketProblems(stage: Stage): Promise<readonly string[] | undefined> {
  const claims = await checks.get(stage)?.()
  return claims && Object.keys(claims).filter((claim) => !claims[claim])
}
