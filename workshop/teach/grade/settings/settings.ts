/** The settings in `course.yaml`: their format, their defaults, and errors that name the line of a wrong one. */
import { isMap, isNode, isScalar, LineCounter, parseDocument, type Document, type YAMLError } from "yaml"
import * as z from "zod"
import { parseStages, stages, type Stage } from "../../../course/stages.ts"
import { formatList } from "../../../lib/text/style.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import { defaultMemoryMiB } from "../../../test-runner/sandbox/memory-limit.ts"
import { isTimeZone, parseTime } from "./times.ts"

// The file is parsed with YAML's failsafe schema, in which every value is text. Otherwise, the id 0042 would become the
// number 42. So the following schemas convert from text.

const text = z.string({ error: "expected a text" }).trim().min(1, "expected a text")

function number(min: number, max: number, { isWhole = false } = {}) {
  const error = `expected a ${isWhole ? "whole " : ""}number from ${min} to ${max}`
  const digits = z.string({ error }).regex(isWhole ? /^\d+$/ : /^\d+(\.\d+)?$/, error)
  return digits.transform(Number).pipe(z.number().min(min, error).max(max, error))
}

const percent = number(0, 100)
const projectNumber = number(1, stages.length, { isWhole: true })
const yesOrNo = z.stringbool({ truthy: ["true", "yes"], falsy: ["false", "no"], error: "expected true or false" })

/** A key that has only comments below it has the empty text as its value. That is the same as leaving it out. */
const emptyAs = (fallback: unknown) => (value: unknown) => (value === "" || value === undefined ? fallback : value)

function listOf<Item extends z.ZodType>(item: Item) {
  return z.preprocess(emptyAs([]), z.array(item, 'expected a list: [a, b], or lines that begin with "- "'))
}

function fields<Shape extends z.ZodRawShape>(shape: Shape) {
  const names = formatList(Object.keys(shape))
  const error = ({ code }: { readonly code?: string }): string =>
    code === "unrecognized_keys" ? `there is no such setting; here you can set ${names}` : `expected ${names}`
  return z.strictObject(shape, { error })
}

const optionalFields = <Shape extends z.ZodRawShape>(shape: Shape) => z.preprocess(emptyAs({}), fields(shape))

/** A score that is set by hand, as a share of the points. It thus stays right when a project's points are changed. */
const scoreError = 'expected a score with its scale, such as "8 of 10", or "excused"'
const withoutScore = "To comment without changing the score, write a file such as comments/04-the-log/STUDENT.md"
const share = z
  .string({ error: ({ input }) => (input === undefined ? `${scoreError}. ${withoutScore}` : scoreError) })
  .regex(/^(excused|\d+(\.\d+)? ?(of|\/) ?[1-9]\d*(\.\d+)?)$/, scoreError)
  .transform((score) => {
    if (score === "excused") return score

    const [earned = 0, possible = 1] = score.split(/of|\//).map(Number)
    return earned / possible
  })

const timeZone = z
  .string("expected the course's time zone, such as Europe/Berlin or America/New_York")
  .refine(isTimeZone, "expected a time zone such as Europe/Berlin or America/New_York")

function timeIn(zone: string) {
  const error = "expected a date and a time, with the year first, such as 2027-02-05 23:59 or 2027-02-05 11:59 PM"

  // The clocks of UTC never change, so this tells a time that is written wrongly from one that the zone lacks.
  return z
    .string(error)
    .refine((time) => parseTime(time, "UTC") !== undefined, error)
    .transform((time) => parseTime(time, zone))
    .pipe(z.number(`the clocks in ${zone} skip this time or show it twice, so choose another`))
}

const exactlyOne = (...values: readonly unknown[]): boolean =>
  values.filter((value) => value !== undefined).length === 1

/** What an entry in `void` or `times` is about. */
const target = { collection: text.optional(), submission: text.optional(), student: text.optional() }
const targetError = 'expected either "collection", or "submission" and "student"'

function hasOneTarget({ collection, submission, student }: Target): boolean {
  return exactlyOne(collection, submission) && exactlyOne(collection, student)
}

export type Target = z.infer<z.ZodObject<typeof target>>

const oneOrSeveral = z.union([text.transform((one) => [one]), z.array(text).min(1)])

/** Parses `5` or `5-7`. Anything else has no projects. */
function projectsIn(key: string): readonly number[] {
  try {
    return parseStages(key).map(({ n }) => n)
  } catch {
    return []
  }
}

function areDistinctProjects(keys: readonly string[]): boolean {
  const all = keys.flatMap(projectsIn)
  return keys.every((key) => projectsIn(key).length > 0) && new Set(all).size === all.length
}

const aliasError = "expected a student, a list, or one of those for each project, as in { 4: ada, 5-7: [ada, ben] }"

const aliasByProject = z
  .record(text, oneOrSeveral)
  .refine((parts) => areDistinctProjects(Object.keys(parts)), aliasError)
  .transform((parts) => Object.entries(parts).map(([key, names]) => ({ projects: projectsIn(key), names })))

const alias = z.union([oneOrSeveral.transform((names) => [{ projects: undefined, names }]), aliasByProject], aliasError)

function schemaFor(zone: string) {
  const time = timeIn(zone)

  const project = optionalFields({
    points: number(0, 1_000_000).optional(),
    due: time.optional(),
    closes: time.optional(),
    dropped: listOf(text),
  }).refine(({ due = 0, closes = Infinity }) => due <= closes, '"closes" must not be before "due"')

  const extension = fields({
    student: text,
    projects: z.array(projectNumber, "expected a list, such as [4] or [4, 5]").min(1).optional(),
    days: number(1, 1_000, { isWhole: true }).optional(),
    until: time.optional(),
  }).refine(({ days, until }) => exactlyOne(days, until), 'expected either "days" or "until"')

  const score = fields({
    student: text,
    project: projectNumber.optional(),
    exam: text.optional(),
    score: share,
    reason: z.string("expected a reason, which the student will see").trim().min(1),
  }).refine(({ project, exam }) => exactlyOne(project, exam), 'expected either "project" or "exam"')

  const projectKey = z.string().refine((key) => stages.some(({ n }) => String(n) === key))
  const projectError = `expected projects from 1 to ${stages.length}, each as in "4: { points: 10 }"`
  const allProjects = Object.fromEntries(stages.map(({ n }) => [n, {}]))

  return fields({
    timeZone,
    suites: text.optional(),
    projects: z.preprocess(emptyAs(allProjects), z.record(projectKey, project, projectError)),
    earlierProjects: z.enum(["reference", "mine"], "expected reference or mine").default("reference"),
    late: optionalFields({ percentPerDay: percent.default(10), maxPercent: percent.default(50) }),
    bonusPercent: percent.default(20),
    unsafeCapPercent: percent.default(50),
    seeds: number(0, 1_000_000_000, { isWhole: true }).default(0),
    showPrivate: yesOrNo.default(false),
    limits: optionalFields({
      seconds: number(1, 86_400, { isWhole: true }).default(300),
      memoryMiB: number(256, 1_000_000, { isWhole: true }).default(defaultMemoryMiB),
    }),
    requireBubblewrap: yesOrNo.default(true),
    platform: optionalFields({
      scale: z.enum(["convert", "keep"], "expected convert or keep").optional(),
      bonus: z.enum(["cap", "keep"], "expected cap or keep").optional(),
    }),
    extensions: listOf(extension),
    scores: listOf(score),
    void: listOf(fields({ ...target, reason: text }).refine(hasOneTarget, targetError)),
    times: listOf(fields({ ...target, time }).refine(hasOneTarget, targetError)),
    confirmed: listOf(text),
    trusted: listOf(text),
    trustInAutograder: yesOrNo.default(false),
    aliases: z.preprocess(emptyAs({}), z.record(text, alias, 'expected lines such as "name: student"')),
    ignored: listOf(text),
  })
}

/** Where a setting is, as in `["extensions", 2, "student"]`. */
export type SettingPath = readonly PropertyKey[]

/** `course.yaml.in` explains each setting. Times are in milliseconds since 1970. */
export type Settings = Readonly<z.infer<ReturnType<typeof schemaFor>>> & {
  /** Makes an error that names the file and the line of a setting. */
  readonly errorAt: (path: SettingPath, problem: string) => UsageError
}

export type Extension = Settings["extensions"][number]
export type ProjectSettings = Settings["projects"][string]

/** By default, projects 1 to 3 are worth less: they are a warm-up, with about half the work of the later ones. */
export const defaultPoints = ({ n }: Stage): number => (n <= 3 ? 5 : 10)

/** @throws UsageError if the course does not have one of these projects */
export function requireProjects({ projects, errorAt }: Settings, wanted: readonly Stage[]): void {
  const unlisted = wanted.find(({ n }) => projects[n] === undefined)
  if (unlisted) throw errorAt(["projects"], `the course has no project ${unlisted.n}; to collect it, add it here`)
}

/**
 * Parses the text of a `course.yaml`. Whether it fits the roster and the submissions is checked in `decisions.ts`.
 * @param file  the file's path, for errors
 * @throws UsageError that names the line of the first mistake
 */
export function parseSettings(file: string, typed: string): Settings {
  // A line that was copied from a web page can have no-break spaces, which YAML does not take for spaces.
  const yaml = typed.replaceAll("\u00a0", " ")
  const lineCounter = new LineCounter()
  const document = parseDocument(yaml, { schema: "failsafe", lineCounter, prettyErrors: false })
  const errorAtOffset = (offset: number, problem: string) =>
    new UsageError(`${file}:${lineCounter.linePos(offset).line}: ${problem}`)

  const [syntaxError] = document.errors
  if (syntaxError) throw errorAtOffset(syntaxError.pos[0], describeSyntaxError(syntaxError, yaml))

  function errorAt(path: SettingPath, problem: string): UsageError {
    const name = path.findLast((key) => typeof key === "string")
    return errorAtOffset(offsetOf(document, path), name === undefined ? problem : `${name}: ${problem}`)
  }

  function parse<T>(schema: z.ZodType<T>): T {
    const parsed = schema.safeParse(document.toJS() ?? {})
    if (parsed.success) return parsed.data

    // A misspelled key also makes the right one missing, and the misspelling is what the reader needs to hear about.
    const { issues } = parsed.error
    const unknown = issues.find((issue) => issue.code === "unrecognized_keys")
    if (unknown) throw errorAt([...unknown.path, ...unknown.keys.slice(0, 1)], unknown.message)
    throw errorAt(issues[0]?.path ?? [], issues[0]?.message ?? "")
  }

  // The other times can only be read once the time zone is known.
  const zone = parse(z.object({ timeZone }, "expected settings such as timeZone: Europe/Berlin")).timeZone
  return { ...parse(schemaFor(zone)), errorAt }
}

function describeSyntaxError({ code, message, pos }: YAMLError, yaml: string): string {
  if (code !== "DUPLICATE_KEY") return `this is not valid YAML: ${message}`

  const key = /^[^:]*/.exec(yaml.slice(pos[0]))?.[0] ?? ""
  return `"${key}" is set twice; put everything under one of them`
}

/** The position of a setting in the text, or of the nearest setting around it if it is missing. */
function offsetOf(document: Document, path: SettingPath): number {
  if (path.length === 0) return 0

  const parent = document.getIn(path.slice(0, -1), true)
  const pair = isMap(parent) && parent.items.find(({ key }) => isScalar(key) && key.value === path.at(-1))
  const node = pair ? pair.key : document.getIn(path, true)
  return (isNode(node) ? node.range?.[0] : undefined) ?? offsetOf(document, path.slice(0, -1))
}
