/**
 * Random classes for a property-based test, with a model that says which scores they must get. The model shares no code
 * with the gradebook.
 */
import fc from "fast-check"
import { collect, type Collected } from "../../../teach/grade/collect/collect.ts"
import type { Result, ProjectFiles } from "../../../teach/grade/facts/facts.ts"
import { stagesOf, type Stage } from "../../../course/stages.ts"
import { memoize } from "../../../lib/memoize.ts"
import { makeFolder } from "../../helpers/folder.ts"

const students = ["ada", "ben", "cy"]
const projects = stagesOf([2, 4])

const dayMs = 24 * 3_600_000
const due = Date.UTC(2027, 1, 5, 12)
const closesAfterDays = 3
const testCount = 5

/** One upload to a platform, which is collected by itself. */
interface Upload {
  readonly authors: readonly string[]
  readonly stage: Stage
  /** The code is just this number, so students often hand in the same files. It decides how many tests pass. */
  readonly code: number
  readonly daysLate: number
  /** Whether the instructor voids the collection, or the submission for its first author. */
  readonly voided: "collection" | "submission" | undefined
}

export interface MadeUpClass {
  readonly uploads: readonly Upload[]
  /** The days that a student gets for every project. */
  readonly extensions: Readonly<Record<string, number>>
  /** The score that a student gets by hand in the project of the first upload. */
  readonly handScores: Readonly<Record<string, number>>
}

const student = fc.constantFrom(...students)

const upload = fc.record({
  authors: fc.uniqueArray(student, { minLength: 1, maxLength: 2 }),
  stage: fc.constantFrom(...projects),
  code: fc.nat(7),
  daysLate: fc.integer({ min: -1, max: 5 }),
  voided: fc.option(fc.constantFrom("collection", "submission"), { nil: undefined, freq: 2 }),
})

export const madeUpClass: fc.Arbitrary<MadeUpClass> = fc.record({
  uploads: fc
    .uniqueArray(upload, { minLength: 2, maxLength: 9, selector: (each) => JSON.stringify({ ...each, voided: 0 }) })
    .map((all) => all.map((each, i) => (i === 0 ? { ...each, voided: undefined } : each))), // hand scores need a column
  extensions: fc.dictionary(student, fc.integer({ min: 1, max: 3 }), { maxKeys: 2 }),
  handScores: fc.dictionary(student, fc.nat(10), { maxKeys: 1 }),
})

const passedBy = (code: number): number => code % (testCount + 1)

/** Stands in for a suite. */
export function resultFor(stage: Stage, files: ProjectFiles): Result {
  const code = Number(String(files.get(`projects/${stage.name}/index.ts`)))
  const tests = Array.from({ length: testCount }, (_, i) => {
    return { id: `${stage.n}a.${i + 1}`, title: "a test", rules: [1], points: 1, passed: i < passedBy(code) }
  })
  return { tests, hasSecrets: false }
}

const folderWith = memoize((code: number) =>
  makeFolder(Object.fromEntries(projects.map(({ name }) => [`projects/${name}/index.ts`, String(code)]))),
)

/** Collects each upload. The collections are in the order of the uploads, which is not that of their times. */
export function collectAll({ uploads }: MadeUpClass): readonly Collected[] {
  return uploads.flatMap(({ authors: names, stage, code, daysLate }, i) => {
    const authors = names.map((name) => ({ student: name, id: null, email: null }))
    const work = [{ authors, folder: folderWith(code), time: due + daysLate * dayMs }]
    return collect({ work, fetched: [] }, [stage], { source: "download", time: due + (10 + i) * dayMs })
  })
}

/** The files that the instructor writes. */
export function filesOf(madeUp: MadeUpClass, collected: readonly Collected[]): Record<string, string> {
  const { uploads, extensions, handScores } = madeUp

  const voids = collected.flatMap(({ collection }, i): readonly object[] => {
    const { voided, authors = [] } = uploads[i] ?? {}
    if (voided === undefined) return []
    if (voided === "collection") return [{ collection: collection.id, reason: "Wrong folder" }]
    return [{ submission: collection.entries[0]?.submission, student: authors[0], reason: "Copied" }]
  })

  const project = { points: 10, due: "2027-02-05 12:00", closes: `2027-02-0${5 + closesAfterDays} 12:00` }
  const settings = {
    timeZone: "UTC",
    suites: "0123456789ab",
    projects: Object.fromEntries(projects.map(({ n }) => [n, project])),
    late: { percentPerDay: 20, maxPercent: 50 },
    extensions: Object.entries(extensions).map(([student, days]) => ({ student, days })),
    scores: Object.entries(handScores).map(([student, score]) => {
      return { student, project: uploads[0]?.stage.n, score: `${score} of 10`, reason: "Appeal" }
    }),
    void: voids,
  }

  return { "course.yaml": JSON.stringify(settings), "roster.csv": ["name", ...students].join("\n") } // JSON is YAML
}

/** The model: the cells of `grades.csv`, without its heading. */
export function expectedRows(madeUp: MadeUpClass): readonly (readonly string[])[] {
  const collected = madeUp.uploads.filter(({ voided }) => voided !== "collection")
  const columns = projects.filter((stage) => collected.some((each) => each.stage === stage))

  return students.map((name) => {
    const scores = columns.map((stage) => expectedScore(madeUp, name, stage))
    const total = scores.reduce((sum, score) => sum + score, 0)
    return [name, "", "", ...[...scores, total, 10 * columns.length].map((n) => String(Number(n.toFixed(2))))]
  })
}

/** The best score after the late penalty counts, unless there is one by hand. */
function expectedScore({ uploads, extensions, handScores }: MadeUpClass, name: string, stage: Stage): number {
  const byHand = stage === uploads[0]?.stage ? handScores[name] : undefined
  if (byHand !== undefined) return byHand

  const own = uploads.filter(
    (each) => each.stage === stage && each.authors.includes(name) && each.voided !== "collection",
  )
  const isVoid = ({ code }: Upload): boolean =>
    own.some((each) => each.code === code && each.voided === "submission" && each.authors[0] === name)

  /** Uploads of the same files are one submission, which has the earliest of their times and all of their authors. */
  function scoreOf({ code }: Upload): number {
    const same = own.filter((each) => each.code === code)
    const daysLate = Math.min(...same.map((each) => each.daysLate))
    const authors = same.flatMap((each) => each.authors)

    const days = daysLate - Math.max(...authors.map((author) => extensions[author] ?? 0))
    if (days > closesAfterDays) return 0

    const penalty = Math.min(0.5, 0.2 * Math.max(0, days))
    return ((10 * passedBy(code)) / testCount) * (1 - penalty)
  }

  return Math.max(0, ...own.filter((each) => !isVoid(each)).map(scoreOf))
}
