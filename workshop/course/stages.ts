/**
 * Lists the course's eleven projects. In the code, a project's description is called a `Stage`, because "project" also
 * means a student's code for it.
 */
import { UsageError } from "../lib/usage-error.ts"
import { formatList } from "../lib/text/list.ts"

/** A file found only at the root of a kit: see `sealed/kit-info.ts`. */
export const kitFile = "kit.json"

/** One of the course's eleven projects. */
export interface Stage {
  readonly n: number
  /** The folder's name in `projects/`, `tests/` and `solutions/`. */
  readonly name: string
  readonly title: string
  /**
   * A warm-up comes before Raft, a `raft` project writes a part of the algorithm, a tool tests a Raft, and a store runs
   * one as real servers.
   */
  readonly kind: "warm-up" | "raft" | "tool" | "store"
  /** The days of the five-day workshop, 0 to 4, on which it is written. Empty if it comes after them. */
  readonly days: readonly number[]
  /** If it takes two days, the number of the step with which the second one begins. */
  readonly firstStepOfSecondDay?: number
  /** How many processes share its suite, if the machine has as many cores. A longer suite gets more. */
  readonly processes: number
  /**
   * How many processes to add to `processes`, regardless of the number of cores. This is for a suite that spends most
   * of its time waiting.
   */
  readonly extraProcesses?: number
  /** Whether its tests wait for sockets, disks and processes. The tests of all other projects are CPU-bound. */
  readonly isIoBound?: boolean
  /** If only its server can be written in another language, these are the groups that test it as a black box. */
  readonly blackBoxGroups?: readonly string[]
  /** Whether its suite needs all its random seeds to catch bugs, so that none is left out for a slower language. */
  readonly needsAllSeeds?: boolean
  /** Whether `verify` demands that each planted bug fails a test in the lesson step of a rule that the bug breaks. */
  readonly catchesBugsInTheirStep?: boolean
  /** The folders of `solutions/tools/` that build on its solution. A kit seals and releases them with that solution. */
  readonly toolFolders?: readonly string[]
}

export const kvServerStage: Stage = {
  n: 1,
  name: "01-kv-server",
  title: "Key-value server",
  kind: "warm-up",
  days: [0],
  processes: 1,
  isIoBound: true,
  blackBoxGroups: ["1b", "1c"],
}

export const trafficLightStage: Stage = {
  n: 2,
  name: "02-traffic-light",
  title: "Traffic light",
  kind: "warm-up",
  days: [0],
  processes: 1,
}

export const planningStage: Stage = {
  n: 3,
  name: "03-planning",
  title: "Planning",
  kind: "warm-up",
  days: [1],
  processes: 1,
  extraProcesses: 1,
  isIoBound: true,
}

export const logStage: Stage = {
  n: 4,
  name: "04-the-log",
  title: "The log",
  kind: "raft",
  days: [1],
  processes: 2,
}

export const replicationStage: Stage = {
  n: 5,
  name: "05-log-replication",
  title: "Log replication",
  kind: "raft",
  days: [2],
  processes: 2,
  needsAllSeeds: true,
}

export const consensusStage: Stage = {
  n: 6,
  name: "06-consensus",
  title: "Consensus",
  kind: "raft",
  days: [2, 3],
  firstStepOfSecondDay: 5,
  processes: 2,
  needsAllSeeds: true,
}

/** The last of the projects that make up a Raft. */
export const electionStage: Stage = {
  n: 7,
  name: "07-leader-election",
  title: "Leader election",
  kind: "raft",
  days: [3],
  processes: 2,
  needsAllSeeds: true,
}

export const testingStage: Stage = {
  n: 8,
  name: "08-testing",
  title: "Testing",
  kind: "tool",
  days: [4],
  processes: 4,
  catchesBugsInTheirStep: true,
  toolFolders: ["figure-2", "fuzzer", "invariants", "situations"],
}

export const simulationStage: Stage = {
  n: 9,
  name: "09-simulation",
  title: "Simulation",
  kind: "tool",
  days: [],
  processes: 4,
  catchesBugsInTheirStep: true,
  toolFolders: ["hunt"],
}

export const systemStage: Stage = {
  n: 10,
  name: "10-the-system",
  title: "The system",
  kind: "store",
  days: [4],
  processes: 4,
  extraProcesses: 2,
  isIoBound: true,
  blackBoxGroups: ["10g"],
  catchesBugsInTheirStep: true,
}

/**
 * The project that extends Raft. Only the lab can run its planted bugs: the fuzzer and the model checker do not know
 * its messages.
 */
export const fullStage: Stage = {
  n: 11,
  name: "11-the-rest-of-raft",
  title: "The rest of Raft",
  kind: "store",
  days: [],
  processes: 4,
  isIoBound: true,
  catchesBugsInTheirStep: true,
}

/** All projects, in the order of their numbers. */
export const stages: readonly Stage[] = [
  kvServerStage,
  trafficLightStage,
  planningStage,
  logStage,
  replicationStage,
  consensusStage,
  electionStage,
  testingStage,
  simulationStage,
  systemStage,
  fullStage,
]

/** The projects that make up Raft. Their planted bugs and variants are bundled into complete Raft implementations. */
export const raftStages: readonly Stage[] = stages.filter(({ kind }) => kind === "raft")

/**
 * The projects whose code a running Raft needs. These are `raftStages`, and project 3, which has `compose` and a node's
 * state.
 */
export const stagesOfWholeRaft: readonly Stage[] = [planningStage, ...raftStages]

/** Parses `4` or `04-the-log`. */
export function parseStage(text: string): Stage {
  const stage = /^\d{1,2}$/.test(text) ? stages[Number(text) - 1] : stages.find(({ name }) => name === text)
  if (!stage) throw new UsageError(`unknown project "${text}": expected a number from 1 to ${stages.length}`)
  return stage
}

/** Parses `1-4` or `1,3,5-7`. */
export function parseStages(text: string): readonly Stage[] {
  const selected = text.split(",").flatMap((part) => {
    const [first = "", last = first, ...more] = part.split("-")
    if (more.length > 0) throw new UsageError(`"${text}": expected projects such as 1-4 or 1,3,5-7`)

    const from = parseStage(first.trim()).n
    const to = parseStage(last.trim()).n
    if (from > to) throw new UsageError(`"${text}": ${from} comes after ${to}`)
    return stages.filter(({ n }) => from <= n && n <= to)
  })

  return stages.filter((stage) => selected.includes(stage))
}

export function stagesOf(numbers: readonly number[]): readonly Stage[] {
  return stages.filter(({ n }) => numbers.includes(n))
}

/** Returns one of a project's three folders, such as `projects/04-the-log`. */
export function folder(kind: "projects" | "solutions" | "tests", stage: Stage): string {
  return `${kind}/${stage.name}`
}

/** The folder of a project's reference solution, and those of the tools that build on it. */
export function referenceFolders(stage: Stage): readonly string[] {
  const { toolFolders = [] } = stage
  return [folder("solutions", stage), ...toolFolders.map((name) => `solutions/tools/${name}`)]
}

export const titleOf = ({ n, title }: Stage): string => `Project ${n} · ${title}`

/** Fewer consecutive projects than this are easier to read one by one. */
const shortestRange = 4

/** Lists projects, as in `project 4`, `projects 5 and 6` or `projects 1 and 3 to 7`. */
export function formatProjects(projects: readonly Stage[]): string {
  const runs: number[][] = []
  for (const { n } of projects) {
    const run = runs.at(-1)
    if (run?.at(-1) === n - 1) run.push(n)
    else runs.push([n])
  }

  const items = runs.flatMap((run) =>
    run.length < shortestRange ? run.map(String) : [`${Math.min(...run)} to ${Math.max(...run)}`],
  )
  return `${projects.length === 1 ? "project" : "projects"} ${formatList(items)}`
}
