import { UsageError } from "../lib/usage-error.ts"
import { formatNumbered } from "../lib/text/list.ts"

/** A file found only at the root of a kit: see `sealed/kit-info.ts`. */
export const kitFile = "kit.json"

/** One of the course's eleven projects. */
export interface Stage {
  readonly n: number
  /** The folder's name in `projects/`, `tests/` and `solutions/`. */
  readonly name: string
  readonly title: string
}

const table: readonly (readonly [name: string, title: string])[] = [
  ["01-kv-server", "Key-value server"],
  ["02-traffic-light", "Traffic light"],
  ["03-planning", "Planning"],
  ["04-the-log", "The log"],
  ["05-log-replication", "Log replication"],
  ["06-consensus", "Consensus"],
  ["07-leader-election", "Leader election"],
  ["08-testing", "Testing"],
  ["09-simulation", "Simulation"],
  ["10-the-system", "The system"],
  ["11-the-rest-of-raft", "The rest of Raft"],
]

export const stages: readonly Stage[] = table.map(([name, title], index) => ({
  n: index + 1,
  name,
  title,
}))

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

/** `projects/04-the-log` */
export function folder(kind: "projects" | "solutions" | "tests", stage: Stage): string {
  return `${kind}/${stage.name}`
}

export const titleOf = ({ n, title }: Stage): string => `Project ${n} · ${title}`

export const formatProjects = (projects: readonly Stage[]): string => formatNumbered("project", projects)
