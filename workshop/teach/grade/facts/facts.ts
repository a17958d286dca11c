/**
 * The facts that a course folder keeps: what was handed in, and what each test did on it. A fact never changes, and has
 * no score in it, so no setting can make it out of date. Times are in milliseconds since 1970.
 */
import * as z from "zod"
import type { ClassList } from "../../people/class-list.ts"
import { person } from "../../people/person.ts"
import { testRecord } from "./test-record.ts"

/** A submission's files, keyed by paths that start with `projects/`. */
export type ProjectFiles = ReadonlyMap<string, Buffer>

/** The same, but each file is decompressed only when it is read. */
export type PackedFiles = ReadonlyMap<string, () => Buffer>

export const readAllFiles = (files: PackedFiles): ProjectFiles =>
  new Map([...files].map(([path, read]) => [path, read()]))

/** The places where work can be found that its student may not have meant to hand in, or may not have written. */
export const doubtfulPlaces = ["never pushed", "shared repository", "other branch", "misplaced file"] as const

/** The reasons why work must not simply count as its author's, and as on time. The instructor then has to decide. */
const doubts = [...doubtfulPlaces, "marked late", "late in Moodle"] as const

export type Doubt = (typeof doubts)[number]

/** One thing that a collection found for a student, or for a pair. An upload with several versions has several. */
const entry = z.object({
  /** The authors, as the source names them. The roster says who they are. */
  authors: z.array(person).readonly(),
  /** The submission's id, which is a digest of its files. `null` if the project is not among the files. */
  submission: z.string().nullable(),
  /** What we could not read or place. Such an entry has an id, so that a decision can name it, but nothing to run. */
  unreadable: z.string().optional(),
  /** The id of the copy of the upload, as it came. */
  upload: z.string().optional(),
  /** When it was handed in, if the platform says so. */
  time: z.number().nullable(),
  /** Whether it is from Canvas, which marks late work, and has not marked this. */
  isNotMarkedLate: z.literal(true).optional(),
  /** The earlier submissions that Gradescope has counted in place of this one. Its export does not have their files. */
  earlier: z
    .array(z.object({ submission: z.string().optional(), time: z.number(), share: z.number() }))
    .readonly()
    .optional(),
  commit: z.string().nullable(),
  /** The address of the git repository that the work is from, if any. For a clone, it ends in `#branch`. */
  repository: z.string().nullable(),
  /** The branch, if it is not the one that the instructor's clone follows. */
  branch: z.string().optional(),
  /** Says which file we have moved to make this version, if that is its doubt. */
  misplaced: z.string().optional(),
  doubt: z.enum(doubts).optional(),
  /** Notes on the files for the feedback, such as which were ignored and why. */
  remarks: z.array(z.string()).readonly(),
  /** The paths in the upload, apart from the files that are still the same as ours. */
  files: z.array(z.string()).readonly().optional(),
})

/** One look at a source, for one project. */
export const collection = z.object({
  format: z.number().default(1),
  /** The project and a digest of the entries. Collecting the same work again gives the same id. */
  id: z.string(),
  project: z.number(),
  /** When the look began. */
  time: z.number(),
  /** The source, as the instructor named it. */
  source: z.string(),
  /** The repositories that were fetched successfully. Work that is not in `entries` was not in them at `time`. */
  fetched: z.array(z.string()).readonly(),
  /** Whether the instructor has said, with `--on-time`, that all of this work was handed in by its deadline. */
  isDeclaredOnTime: z.literal(true).optional(),
  entries: z.array(entry).readonly(),
})

/** Whom an alias, or the name of one upload, has stood for in a project: see `score/authors.ts`. */
export const membership = z.object({ alias: z.string(), project: z.number(), members: z.array(person).readonly() })

/**
 * What kept a run from the instructor's machine: bubblewrap, or `none` but Node's own restrictions. A `trusted`
 * submission and our `example` class need nothing.
 */
const isolation = z.enum(["bubblewrap", "none", "trusted", "example"])

/** One run of a suite on a submission. */
export const result = z.object({
  /** Format 1 does not record it. */
  isolation: isolation.optional(),
  tests: z.array(testRecord).readonly(),
  /** Whether the run had private tests or seeds, so that its messages must be kept from the student. */
  hasSecrets: z.boolean(),
  /** Whether it ran on the student's own earlier projects, because it does worse on the reference solutions. */
  isOnOwnEarlierProjects: z.literal(true).optional(),
  /** How many required tests were left out because they start programs, which only a trusted submission may do. */
  needingTrust: z.number().optional(),
})

/** A paper is `incomplete` while a person has to grade an answer, and `withdrawn` if its answers were taken back. */
export const markedPaper = z.object({
  author: person,
  points: z.union([z.number(), z.enum(["incomplete", "withdrawn"])]),
})

/** One run of `exam mark`, with the papers whose points it changed. */
export const examMarking = z.object({
  /** Tells two exams apart, whatever their folders are called. */
  id: z.string(),
  name: z.string(),
  time: z.number(),
  maxPoints: z.number(),
  papers: z.array(markedPaper).readonly(),
})

/** A grade that a file for Canvas or Moodle has had. If the platform has it, a later file may replace it. */
export interface ExportedGrade {
  /** As in `project 4`. */
  readonly assignment: string
  /** The platform's id for the student. */
  readonly id: string
  readonly grade: number
}

export type Entry = Readonly<z.infer<typeof entry>>
export type Collection = Readonly<z.infer<typeof collection>>
export type Membership = Readonly<z.infer<typeof membership>>
export type Result = Readonly<z.infer<typeof result>>
export type MarkedPaper = Readonly<z.infer<typeof markedPaper>>
export type ExamMarking = Readonly<z.infer<typeof examMarking>>

/** A collection in which a student had a certain submission. */
export interface Sighting {
  readonly collection: Collection
  readonly entry: Entry
}

export function isFailedFetch({ entry, collection }: Sighting): boolean {
  return entry.repository !== null && !collection.fetched.includes(entry.repository)
}

export const hasCodeToRun = ({ submission, unreadable }: Entry): boolean =>
  submission !== null && unreadable === undefined

/** Names a result by everything that it depends on. */
export interface RunId {
  readonly project: number
  readonly submission: string
  /** A digest of the suites and of the settings that a suite runs with: see `run/run-id.ts`. */
  readonly conditions: string
}

/** All facts of a course at one moment. Each list is sorted by time. */
export interface Facts {
  readonly collections: readonly Collection[]
  readonly markings: readonly ExamMarking[]
  readonly memberships: readonly Membership[]
  readonly exported: readonly ExportedGrade[]
  /** The versions of the roster that were Moodle's grading worksheets, which have the times of submissions. */
  readonly worksheets: readonly ClassList[]
  /** Returns `undefined` if this copy of the course folder lacks the submission. */
  readonly openSubmission: (project: number, submission: string) => PackedFiles | undefined
  readonly pathOfUpload: (entry: Entry) => string | undefined
  /** There are several results if two machines ran the same submission. They are in the same order everywhere. */
  readonly resultsOf: (run: RunId) => readonly Result[]
}
