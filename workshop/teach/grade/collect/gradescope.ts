/**
 * Reads Gradescope's metadata, which says who made each submission, and when. Gradescope is written in Ruby, which
 * shows in the YAML of its exports.
 */
import { existsSync, readdirSync, readFileSync } from "node:fs"
import { basename, dirname, join, resolve } from "node:path"
import { parseAllDocuments } from "yaml"
import * as z from "zod"
import { UsageError } from "../../../lib/usage-error.ts"
import { messageOf, oneLine } from "../../../lib/text/style.ts"
import { isSamePerson, type Person } from "../../people/person.ts"
import type { EarlierSubmission, FoundWork, Source } from "./source.ts"

/** The file in an export that lists the students and the time for each submission. */
export const exportMetadata = "submission_metadata.yml"

/** A text that may be missing. Ruby writes nothing, or `~`, for a value that is missing. */
const optionalText = z
  .union([z.string(), z.number().transform(String)])
  .nullish()
  .transform((text) => text?.trim() ?? "")
  .transform((text) => (["", "~", "null"].includes(text) ? null : oneLine(text)))

/** A time in Ruby's format, such as `2026-12-03 18:00:01.394923000 Z`. In YAML, a time without a zone is in UTC. */
const rubyTime = z
  .union([z.string(), z.object({ utc: z.string() }).transform(({ utc }) => utc)])
  .transform((text) => {
    const [, day, time, zone = "Z"] = /^([\d-]+)[ T]([\d:.]+) ?(?:UTC|(Z|[+-][\d:]+))?$/.exec(text) ?? []
    return Date.parse(`${day ?? ""}T${time ?? ""}${zone}`)
  })
  .pipe(z.number({ error: "expected a time such as 2026-12-03 18:00:00 Z" }))

/** A number, which is a string if it comes from an export: see `parseYaml`. */
const numeric = z.union([
  z.number(),
  z
    .string()
    .regex(/^[\d.]+$/)
    .transform(Number),
])

/**
 * What our autograder notes in its results about the submission that counted for a project. Gradescope hands the
 * results back with the student's next submission, and in an export.
 */
const countedBefore = z.object({ project: numeric, submission: z.string(), time: numeric, share: numeric })

/** The score that Gradescope has for a submission. One that has failed to run may have none. */
const shownScore = numeric.catch(0)

const testResult = z.object({ score: shownScore, extra_data: countedBefore.optional().catch(undefined) })

/**
 * What we need of a `results.json`. The results of other autograders have no notes. Ours are with their projects'
 * tests, except in a result without a score, which must have no tests.
 */
const results = z
  .object({
    tests: z.array(testResult).catch([]),
    extra_data: z.object({ notes: z.array(countedBefore) }).catch({ notes: [] }),
  })
  .transform(({ tests, extra_data }) => ({
    notes: [...extra_data.notes, ...tests.flatMap((test) => test.extra_data ?? [])],
    sumOfTests: tests.length > 0 ? tests.reduce((sum, { score }) => sum + score, 0) : undefined,
  }))
  .catch({ notes: [], sumOfTests: undefined })

const exportedSubmission = z.object({
  ":submitters": z.array(z.object({ ":name": optionalText, ":sid": optionalText, ":email": optionalText })).default([]),
  ":created_at": rubyTime.optional(),
  ":score": shownScore,
  ":results": results,
  ":history": z.array(z.object({ ":created_at": rubyTime, ":score": shownScore })).catch([]),
})

/** Scores are rounded to hundredths. */
const roundingError = 0.005

/**
 * Finds the earlier submissions that may be better than the one in the export. Our notes name them, unless a run was
 * killed. Then the history still has a better total, although not how it is made up.
 */
function earlierThan(about: z.infer<typeof exportedSubmission>): readonly EarlierSubmission[] {
  const { notes, sumOfTests } = about[":results"]
  const [best] = about[":history"].toSorted((a, b) => b[":score"] - a[":score"])

  const isUnexplained = best !== undefined && best[":score"] - (sumOfTests ?? about[":score"]) > roundingError
  return isUnexplained ? [...notes, { time: best[":created_at"], share: 1 }] : notes
}

const exported = z.record(z.string(), exportedSubmission)

/** The YAML tags for Base64. Ruby writes some texts in Base64, for example names with accents. */
const binaryTags = ["!binary", "tag:yaml.org,2002:binary"].map((tag) => ({
  tag,
  resolve: (text: string) => Buffer.from(text, "base64").toString(),
}))

/**
 * Merges the documents in a YAML file, since some exports have `...` between the submissions. With the failsafe schema,
 * every value is a string, so an id keeps its leading zeros.
 */
function parseYaml(text: string): unknown {
  const documents = parseAllDocuments(text, { schema: "failsafe", customTags: binaryTags, logLevel: "error" })

  const [error] = documents.flatMap(({ errors }) => errors)
  if (error) throw error

  return Object.assign({}, ...documents.map((document): unknown => document.toJS({ maxAliasCount: -1 })))
}

function readMetadata<T>(file: string, schema: z.ZodType<T>, parseText: (text: string) => unknown): T {
  try {
    return schema.parse(parseText(readFileSync(file, "utf8")))
  } catch (error) {
    const reason = error instanceof z.ZodError ? z.prettifyError(error) : messageOf(error)
    throw new UsageError(`${basename(file)}: expected the file as Gradescope writes it\n${reason}`)
  }
}

/** Finds the submissions in an export.  */
export function findInExport(path: string): Source {
  const entries = Object.entries(readMetadata(join(path, exportMetadata), exported, parseYaml))
  const folders = new Set(readdirSync(path).filter((name) => name !== exportMetadata && !name.startsWith(".")))

  const named = entries.map(([name, about]) => {
    const people = about[":submitters"].map((submitter) =>
      toPerson(submitter[":name"], submitter[":sid"], submitter[":email"], name),
    )
    return { name, people: people.length > 0 ? people : [toPerson(null, null, null, name)], about }
  })

  const everyone = named.flatMap(({ people }) => people)
  const work = named.map(({ name, people, about }): FoundWork => {
    // Students who have nothing but the same name get made-up ids, so that they are kept apart.
    const authors = people.map((person, i) =>
      isOnlyName(person, everyone) ? { ...person, id: `${name}.${i + 1}` } : person,
    )
    const found = {
      authors,
      time: about[":created_at"],
      countedBefore: about[":results"].notes,
      earlier: earlierThan(about),
    }

    if (folders.has(name)) return { ...found, folder: join(path, name) }
    return { ...found, folder: join(path, ".missing"), incomplete: `the export has no folder ${name}` }
  })

  const skipped = [...folders].filter((folder) => !named.some(({ name }) => name === folder))
  return { work, skipped, fetched: [], warnings: [] }
}

/**
 * The file in which Gradescope tells an autograder about the submission:
 * https://gradescope-autograders.readthedocs.io/en/latest/submission_metadata/
 */
export const autograderMetadata = "submission_metadata.json"

const forAutograder = z.object({
  created_at: z.iso.datetime({ offset: true }),
  users: z.array(z.object({ name: optionalText, sid: optionalText, email: optionalText })).default([]),
  previous_submissions: z.array(z.object({ score: shownScore, results })).default([]),
})

/** What Gradescope tells an autograder about the student's earlier submissions. */
export interface SubmissionHistory extends Pick<FoundWork, "countedBefore"> {
  /** The best total among them. */
  readonly bestEarlierScore?: number
}

/**
 * Finds the submission in an autograder. Its folder is next to the metadata `file`. When an instructor tests the
 * autograder, the metadata lists no users.
 */
export function findInAutograder(file: string): FoundWork & SubmissionHistory {
  const { created_at, users, previous_submissions } = readMetadata(file, forAutograder, JSON.parse)
  const folder = resolve(dirname(file), "submission")
  if (!existsSync(folder)) throw new UsageError(`${file}: expected the student's files in ${folder}`)

  const people = users.map(({ name, sid, email }) => toPerson(name, sid, email, "submission"))
  if (people.length === 0) people.push(toPerson(null, null, null, "submission"))

  const countedBefore = previous_submissions.flatMap(({ results }) => results.notes)
  const bestEarlierScore = Math.max(0, ...previous_submissions.map(({ score }) => score))
  return { authors: people, folder, time: Date.parse(created_at), countedBefore, bestEarlierScore }
}

function toPerson(name: string | null, id: string | null, email: string | null, fallbackName: string): Person {
  return { student: name ?? email ?? oneLine(fallbackName), id, email }
}

/** Whether a student has only a name, and shares it with someone else. */
const isOnlyName = (person: Person, everyone: readonly Person[]): boolean =>
  person.id === null && person.email === null && everyone.filter((other) => isSamePerson(other, person)).length > 1
