/** Tests that the table of old numbers agrees with today's specs and suites, and with everything that repeats it. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { format } from "prettier"
import { afterAll, expect, test } from "vitest"
import { notImplemented } from "../../../projects/not-implemented.ts"
import { pointsFor } from "../../classroom/grade/score/points.ts"
import { toTestRecord, withWhatCounts } from "../../classroom/grade/run/test-records.ts"
import {
  citesOldNumbers,
  oldNumbers,
  renumberedProjects,
  renumberingPage,
  type OldNumbers,
} from "../../course/renumbered.ts"
import { isOutdatedPage } from "../../course/outdated-pages.ts"
import { readSkeletons } from "../../course/skeletons.ts"
import { hintsPath, readSpec } from "../../course/spec.ts"
import { parseStage, stages, type Stage } from "../../course/stages.ts"
import { root } from "../../lib/root.ts"
import { formatList } from "../../lib/text/list.ts"
import { SuiteRunner } from "../../run/suite-runner.ts"

const runner = new SuiteRunner({})
afterAll(() => runner.close())

const stageOf = (project: number): Stage => parseStage(String(project))
const read = (path: string): string => readFileSync(join(root, path), "utf8").replaceAll("\r\n", "\n")

/** Today's id for each test of release 5 in a renumbered project. */
const currentTestIds: ReadonlyMap<string, string> = new Map(
  [...oldNumbers.values()]
    .flatMap(({ tests }) => Object.entries(tests))
    .flatMap(([group, ids]) => ids.map((old, i) => [old, `${group}.${i + 1}`] as const)),
)

function formatTable(heads: readonly string[], rows: readonly (readonly unknown[])[]): string {
  return [heads, heads.map(() => "-"), ...rows].map((cells) => `| ${cells.join(" | ")} |`).join("\n")
}

function formatRules(stage: Stage, old: OldNumbers): string {
  const rows = old.rules
    .toSorted((a, b) => a - b)
    .map((before) => {
      const now = old.rules.indexOf(before) + 1
      const rule = readSpec(stage).rules.find(({ number }) => number === now)
      return [before, now, rule?.name ?? "removed"]
    })
  const table = formatTable(["rule in release 5", "now", "its name now"], rows)

  const upToLast = Array.from({ length: Math.max(...old.rules) }, (_, i) => i + 1)
  const gaps = upToLast.filter((number) => !old.rules.includes(number)).map(String)
  return gaps.length === 0 ? table : `${table}\n\nRules ${formatList(gaps)} had already been removed in release 5.`
}

const groupIn = (id: string): string => id.slice(0, id.indexOf("."))

async function formatGroupsAndTests(stage: Stage, old: OldNumbers): Promise<string> {
  const suite = await runner.list(stage)
  const oldIds = Object.values(old.tests)
    .flat()
    .toSorted((a, b) => a.localeCompare(b, "en", { numeric: true }))
  const testNow = (id: string) => suite.find((test) => test.id === currentTestIds.get(id))

  const items = [...new Set(oldIds.map(groupIn))].flatMap((group) => {
    const ids = oldIds.filter((id) => groupIn(id) === group)
    const groupsNow = [...new Set(ids.map((id) => `_${testNow(id)?.group ?? "removed"}_`))].toSorted()
    const heading = `- **Group ${group}** is now in ${formatList(groupsNow)}.`

    const changed = ids.filter((id) => testNow(id)?.id !== id)
    const pairs = changed.map((id) => `${id} → ${testNow(id)?.id ?? "removed"}`)
    return changed.length === 0 ? [heading] : [heading, `  - ${pairs.join(", ")}`]
  })
  return `Each group of release 5 is listed with those of its tests that have a new id.\n\n${items.join("\n")}`
}

test("the published map has every old number, with today's rules, groups and tests", async () => {
  const [introduction] = /^[^]*<!-- The rest is generated.*/.exec(read(renumberingPage)) ?? []

  const sections = [introduction]
  for (const [project, old] of oldNumbers) {
    const stage = stageOf(project)
    sections.push(
      `## Project ${project}: ${stage.title}`,
      formatRules(stage, old),
      await formatGroupsAndTests(stage, old),
    )
  }

  const page = await format(sections.join("\n\n"), { parser: "markdown" })
  await expect(page).toMatchFileSnapshot(join(root, renumberingPage))
})

// A trivial test counts only with another test of its group, so a new group with only trivial tests would lose points.
test.each(renumberedProjects)("passing every test of project %i earns all its points", async (project) => {
  const stage = stageOf(project)
  const tests = (await runner.list(stage)).map((info) => toTestRecord({ ...info, failure: undefined }))

  const { share } = pointsFor(withWhatCounts(stage, tests), { bonusPercent: 0, unsafeCapPercent: 50 })

  expect(share).toBe(1)
})

test.each(renumberedProjects)("every page of project %i can be told from that of release 5", (project) => {
  const stage = stageOf(project)
  const paths = [hintsPath(stage), ...readSpec(stage).pages.map(({ path }) => path)]

  expect(paths.filter((path) => !isOutdatedPage(path, "A page without markers."))).toEqual([])
})

test("a stub hides its rule numbers if, and only if, they are old", () => {
  for (const { n } of stages) {
    expect(() => notImplemented("f", `${n}, rule 9`)).toThrow(new RegExp(`project ${n} \\(.*${renumberingPage}`))
    expect(() => notImplemented("f", `${n}, step 1, rule 9`)).toThrow(`project ${n}, step 1, rule 9`)
  }

  // The bridge to other languages can import neither that function nor the table.
  const pattern = (path: string) => /^const oldCitation = .*/m.exec(read(path))?.[0]
  expect(pattern("workshop/languages/bridge.ts")).toBe(pattern("projects/not-implemented.ts"))

  const citations = Object.values(readSkeletons()).flatMap((text) => text.match(/(?<=")\d+, [^"]*/g) ?? [])
  expect(citations.filter(citesOldNumbers)).toEqual([])
})
