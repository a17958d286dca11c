/** What Gradescope says about submissions: who made them, and when. */
import { readdirSync, readFileSync } from "node:fs"
import { basename, join } from "node:path"
import { parse } from "yaml"
import * as z from "zod"
import { UsageError } from "../../lib/stages.ts"
import { messageOf, oneLine } from "../../lib/text/style.ts"
import { formatPerson, isSamePerson, type Person } from "./person.ts"
import { submissionsOf, type Class, type Submission } from "./read-submission.ts"

/** The file in an export that lists the students and the time for each submission. */
export const exportMetadata = "submission_metadata.yml"

/** Ruby writes nothing, or `~`, for a value that is missing. */
const optionalText = z
  .string()
  .nullish()
  .transform((text) => (/^(~|null|)$/.test(text?.trim() ?? "") ? null : oneLine(text?.trim() ?? "")))

/** Ruby's `2026-12-03 18:00:01.394923000 Z`. In YAML, a time without a zone is in UTC. */
const rubyTime = z
  .union([z.string(), z.object({ utc: z.string() }).transform(({ utc }) => utc)])
  .transform((text) => {
    const [, day, time, zone = "Z"] = /^([\d-]+)[ T]([\d:.]+) ?(?:UTC|(Z|[+-][\d:]+))?$/.exec(text) ?? []
    return Date.parse(`${day ?? ""}T${time ?? ""}${zone}`)
  })
  .pipe(z.number({ error: "expected a time such as 2026-12-03 18:00:00 Z" }))

const exported = z.record(
  z.string(),
  z.object({
    ":submitters": z
      .array(z.object({ ":name": optionalText, ":sid": optionalText, ":email": optionalText }))
      .default([]),
    ":created_at": rubyTime.optional(),
  }),
)

/** Ruby writes some texts in Base64, for example names with accents. */
const binaryTags = ["!binary", "tag:yaml.org,2002:binary"].map((tag) => ({
  tag,
  resolve: (text: string) => Buffer.from(text, "base64").toString(),
}))

function readExported(file: string): z.infer<typeof exported> {
  // With the failsafe schema, every value is a string, so an id keeps its leading zeros.
  const options = { schema: "failsafe", customTags: binaryTags, logLevel: "error", maxAliasCount: -1 } as const
  try {
    return exported.parse(parse(readFileSync(file, "utf8"), options))
  } catch (error) {
    const reason = error instanceof z.ZodError ? z.prettifyError(error) : messageOf(error)
    throw new UsageError(`${exportMetadata}: expected the file as Gradescope exports it; download it again\n${reason}`)
  }
}

/** Finds the submissions in an export. Of a student who is in several, it takes the latest. */
export function findInExport(path: string): Class {
  const entries = Object.entries(readExported(join(path, exportMetadata)))
  const there = new Set(readdirSync(path).filter((name) => name !== exportMetadata && !name.startsWith(".")))
  const named = entries.map(([name, about]) => {
    const people = about[":submitters"].map((each) => toPerson(each[":name"], each[":sid"], each[":email"], name))
    return { name, people: people.length > 0 ? people : [toPerson(null, null, null, name)], about }
  })
  const everyone = named.flatMap(({ people }) => people)
  const all = named.flatMap(({ name, people, about }) => {
    if (!there.has(name)) return []
    const distinct = people.map((each, i) => (isOnlyName(each, everyone) ? { ...each, id: `${name}.${i + 1}` } : each))
    return submissionsOf(distinct, { folder: join(path, name), submitted: about[":created_at"] ?? null })
  })
  const missing = named.filter(({ name }) => !there.has(name))
  const { submissions, warnings } = latestOfEach(all)
  return {
    submissions,
    left: [...there].filter((name) => !entries.some(([each]) => each === name)),
    warnings: [
      ...warnings,
      ...missing.flatMap(({ name, people }) =>
        people.map((each) => `${formatPerson(each)}: the export has no folder ${oneLine(name)}, so it is not graded`),
      ),
    ],
  }
}

function toPerson(name: string | null, id: string | null, email: string | null, otherwise: string): Person {
  return { student: name ?? email ?? oneLine(otherwise), id, email }
}

/** Whether a student has only a name, and shares it with someone else. */
const isOnlyName = (person: Person, everyone: readonly Person[]): boolean =>
  person.id === null && person.email === null && everyone.filter((each) => isSamePerson(each, person)).length > 1

function latestOfEach(all: readonly Submission[]): Required<Pick<Class, "submissions" | "warnings">> {
  const submissions: Submission[] = []
  const warnings = new Set<string>()
  for (const each of all.toReversed().toSorted((a, b) => (b.submitted ?? 0) - (a.submitted ?? 0))) {
    const later = submissions.find((other) => isSamePerson(other, each))
    if (later === undefined) submissions.push(each)
    else warnings.add(`${formatPerson(later)} is in several submissions; the latest counts: ${basename(later.folder)}`)
  }
  return { submissions, warnings: [...warnings] }
}
