/** Turns what was found in a source into facts: a collection for each project, and the submissions that it names. */
import { stages, type Stage } from "../../../course/stages.ts"
import { hashFiles, hashOf } from "../../../lib/files.ts"
import { memoize } from "../../../lib/memoize.ts"
import { clip, oneLine } from "../../../lib/text/style.ts"
import { isNamedByPlatform } from "../../people/person.ts"
import type { Collection, Entry, ProjectFiles } from "../facts/facts.ts"
import { currentFormat } from "../settings/layout.ts"
import { ownFilesIn } from "./own-files.ts"
import { readProjects } from "./read-submission.ts"
import { formatAuthors, type FoundWork, type Source } from "./source.ts"
import { openUpload } from "./upload-contents.ts"
import { copyOf, listUpload, type Unreadable, type UploadCopy } from "./upload.ts"
import { isIn } from "./used-files.ts"
import { versionsOf } from "./versions.ts"

export interface Collected {
  readonly collection: Collection
  /** The files of each submission, by its id. */
  readonly submissions: ReadonlyMap<string, ProjectFiles>
  readonly uploads: readonly UploadCopy[]
}

/** Where and when the instructor looked, and what they said about it. */
type Look = Pick<Collection, "source" | "time" | "isDeclaredOnTime">

/** Reads everybody's files once, and returns a collection for each of the projects. */
export function collect(
  source: Pick<Source, "work" | "fetched">,
  projects: readonly Stage[],
  look: Look,
  onProgress?: (uploadsRead: number) => void,
): readonly Collected[] {
  const seen = new Set<string>()
  const byUpload = source.work.map((found, i) => {
    onProgress?.(i)
    return findingsIn(found, projects, look, seen)
  })

  // If nobody has these projects, it is the instructor who has made a mistake.
  const isRightSource = byUpload.flat().some(({ submissions }) => submissions.size > 0)
  const all = isRightSource ? byUpload.flatMap(withWrongUploadMarked) : byUpload.flat()

  return projects.map((stage) => {
    const findings = all.filter((finding) => finding.stage === stage)
    const entries = findings.flatMap((finding) => finding.entries)
    const id = collectionId(stage, entries)

    return {
      collection: { format: currentFormat, id, project: stage.n, ...look, fetched: source.fetched, entries },
      submissions: new Map(findings.flatMap(({ submissions }) => [...submissions])),
      uploads: findings.flatMap(({ upload }) => upload ?? []),
    }
  })
}

/** What one upload has for one project. */
interface Finding {
  readonly stage: Stage
  readonly entries: readonly Entry[]
  readonly submissions: ReadonlyMap<string, ProjectFiles>
  readonly upload: UploadCopy | undefined
}

const maxRemarks = 20
const maxNamedFiles = 200
const maxReasons = 3
const maxReasonLength = 300

/** @param seen  the versions that this look has found so far, with their authors. The function adds to it */
function findingsIn(found: FoundWork, projects: readonly Stage[], look: Look, seen: Set<string>): readonly Finding[] {
  const listed = listUpload(found.folder)
  const copy = copyOf(listed)
  const contents = openUpload(listed)
  const ownFiles = atMost(maxNamedFiles, ownFilesIn(contents))
  const read = memoize((parent: string | undefined) => readProjects(found, contents, projects, parent))

  return projects.map((stage) => {
    const { versions, ...notes } = versionsOf(stage, contents, read)
    const unreadable = unreadableIn(found, notes.unreadable, look)

    // A repository keeps its commits, so one of those is copied only if somebody has to look at it.
    const upload = found.commit === undefined || unreadable.length > 0 ? copy : undefined
    const { commit, remarks } = read(undefined)
    const allRemarks = [...(upload?.remarks ?? []), ...notes.remarks, ...remarks]
    const earlier = found.earlier?.filter(({ project = stage.n }) => project === stage.n)
    const common = { commit, upload: upload?.id, remarks: atMost(maxRemarks, allRemarks), files: ownFiles, earlier }

    const entries: Entry[] = []
    const submissions = new Map<string, ProjectFiles>()
    for (const { files: allFiles, misplaced } of versions) {
      const doubt = misplaced === undefined ? found.doubt : "misplaced file"
      const files = filesFor(stage, allFiles)
      const key = `${submissionId(stage, files)} ${formatAuthors(found)}`

      // A version that we only try has an id of its own, since the student may yet hand in the same files properly.
      const isOnlyTried = doubt === "misplaced file" || doubt === "other branch"
      if (isOnlyTried && seen.has(key)) continue
      seen.add(key)

      const id = submissionId(stage, files, isOnlyTried ? "tried" : "project")
      if (!submissions.has(id)) entries.push({ ...toEntry(found, id), ...common, misplaced, doubt })
      submissions.set(id, files)
    }

    if (unreadable.length > 0) {
      const id = unreadableId(stage, unreadable)
      entries.push({ ...toEntry(found, id), ...common, unreadable: describeUnreadable(unreadable) })
    }
    if (entries.length === 0 && found.branch === undefined) entries.push({ ...toEntry(found, null), ...common })

    return { stage, entries, submissions, upload }
  })
}

/** A folder may simply not have this week's project yet, but an upload to this week's assignment was meant to. */
function withWrongUploadMarked(findings: readonly Finding[]): readonly Finding[] {
  const isWrong = ({ authors, submission }: Entry): boolean => submission === null && authors.some(isNamedByPlatform)
  if (!findings.every(({ entries }) => entries.every(isWrong))) return findings

  return findings.map((finding) => {
    const reason = "the upload does not have this project"
    const submission = unreadableId(finding.stage, [{ reason, evidence: finding.upload?.id ?? "" }])
    return { ...finding, entries: finding.entries.map((entry) => ({ ...entry, submission, unreadable: reason })) }
  })
}

function unreadableIn(
  { incomplete, doubt, commit }: FoundWork,
  inFiles: readonly Unreadable[],
  look: Look,
): readonly Unreadable[] {
  // What we could not see may be different at each look, unless it belongs to a commit.
  if (incomplete !== undefined) return [{ reason: incomplete, evidence: commit ?? String(look.time) }]

  // A student's other branches are often experiments, and need not be whole.
  return doubt === "other branch" ? [] : inFiles
}

function describeUnreadable(all: readonly Unreadable[]): string {
  const reasons = new Set(all.map(({ reason }) => clip(oneLine(reason), maxReasonLength)))
  return atMost(maxReasons, [...reasons]).join("; ")
}

function atMost(limit: number, texts: readonly string[]): readonly string[] {
  return texts.length <= limit ? texts : [...texts.slice(0, limit), `and ${texts.length - limit} more`]
}

/**
 * Selects the files that a project can need. A later project is left out unless the other files name it, so that work
 * on project 5 does not make a new submission of project 4.
 */
function filesFor(stage: Stage, all: ProjectFiles): ProjectFiles {
  const files = [...all]

  // A later project that is kept may name another one in turn.
  let omitted = stages.slice(stage.n)
  for (;;) {
    const kept = files.filter(([path]) => !omitted.some((later) => isIn(path, later)))
    const named = omitted.filter((later) => kept.some(([, bytes]) => isNamedIn(bytes, later)))
    if (named.length === 0) return new Map(kept.toSorted(([a], [b]) => (a < b ? -1 : 1)))

    omitted = omitted.filter((later) => !named.includes(later))
  }
}

const isNamedIn = (code: Buffer, { name }: Stage): boolean => code.includes(`../${name}/`) || code.includes(`#${name}`)

/** The id is long enough that nobody can write other code with the id of a submission that the instructor trusts. */
function submissionId(stage: Stage, files: ProjectFiles, kind: "project" | "tried" = "project"): string {
  return hashFiles([[kind, stage.name], ...files]).slice(0, 16)
}

/** It ignores the rest of the upload, so that an edit there does not raise the same question again. */
function unreadableId(stage: Stage, all: readonly Unreadable[]): string {
  const contents = all.map(({ reason, evidence }) => [reason, evidence] as const)
  return hashFiles([["unreadable", stage.name], ...contents]).slice(0, 16)
}

function collectionId(stage: Stage, entries: readonly Entry[]): string {
  const contents = entries.map(({ authors, submission, time }) => [authors, submission, time])
  return `${stage.n}-${hashOf(JSON.stringify(contents)).slice(0, 8)}`
}

function toEntry(found: FoundWork, submission: string | null): Omit<Entry, "commit" | "remarks"> {
  // On Gradescope, each upload has all projects. One that has not changed was handed in when it first came.
  const earlier = found.countedBefore?.filter((before) => before.submission === submission) ?? []
  const time = found.time === undefined ? null : Math.min(found.time, ...earlier.map((before) => before.time))

  const { authors, repository = null, branch, doubt, isNotMarkedLate } = found
  return { authors, submission, time, isNotMarkedLate, repository, branch, doubt }
}
