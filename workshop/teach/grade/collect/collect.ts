/** Turns what was found in a source into facts: a collection for each project, and the submissions that it names. */
import { stages, type Stage } from "../../../course/stages.ts"
import { hashFiles, hashOf } from "../../../lib/files.ts"
import type { Collection, Entry, ProjectFiles } from "../facts/facts.ts"
import { readSubmission, type SubmittedFiles } from "./read-submission.ts"
import type { FoundWork, Source } from "./source.ts"

export interface Collected {
  readonly collection: Collection
  /** The files of each submission, by its id. */
  readonly submissions: ReadonlyMap<string, ProjectFiles>
}

/** Where and when the instructor looked. */
type Look = Pick<Collection, "source" | "time">

/** Reads everybody's files once, and returns a collection for each of the projects. */
export function collect(
  source: Pick<Source, "work" | "fetched">,
  projects: readonly Stage[],
  look: Look,
): readonly Collected[] {
  const all = source.work.map((found) => ({ found, read: readSubmission(found, projects) }))

  return projects.map((stage) => {
    const submissions = new Map<string, ProjectFiles>()

    const entries = all.map(({ found, read }) => {
      const files = filesFor(stage, read.files)
      if (!files) return toEntry(found, read, null)

      const id = submissionId(stage, files)
      submissions.set(id, files)
      return toEntry(found, read, id)
    })

    const id = collectionId(stage, entries)
    return { collection: { id, project: stage.n, ...look, fetched: source.fetched, entries }, submissions }
  })
}

/**
 * Selects the files that a project can need. A later project is left out unless the other files name it, so that work
 * on project 5 does not make a new submission of project 4.
 * @returns `undefined` if the project itself is not there
 */
function filesFor(stage: Stage, all: ProjectFiles): ProjectFiles | undefined {
  const files = [...all]
  if (!files.some(([path]) => isIn(path, stage))) return undefined

  // A later project that is kept may name another one in turn.
  let omitted = stages.slice(stage.n)
  for (;;) {
    const kept = files.filter(([path]) => !omitted.some((later) => isIn(path, later)))
    const named = omitted.filter((later) => kept.some(([, bytes]) => isNamedIn(bytes, later)))
    if (named.length === 0) return new Map(kept.toSorted(([a], [b]) => (a < b ? -1 : 1)))

    omitted = omitted.filter((later) => !named.includes(later))
  }
}

const isIn = (path: string, { name }: Stage): boolean => path.startsWith(`projects/${name}/`)

const isNamedIn = (code: Buffer, { name }: Stage): boolean => code.includes(`../${name}/`) || code.includes(`#${name}`)

/** The id is long enough that nobody can write other code with the id of a submission that the instructor trusts. */
function submissionId(stage: Stage, files: ProjectFiles): string {
  return hashFiles([["project", stage.name], ...files]).slice(0, 16)
}

function collectionId(stage: Stage, entries: readonly Entry[]): string {
  const contents = entries.map(({ authors, submission, time }) => [authors, submission, time])
  return `${stage.n}-${hashOf(JSON.stringify(contents)).slice(0, 8)}`
}

function toEntry(found: FoundWork, { commit, remarks }: SubmittedFiles, submission: string | null): Entry {
  // On Gradescope, each upload has all projects. One that has not changed was handed in when it first came.
  const earlier = found.countedBefore?.filter((before) => before.submission === submission) ?? []
  const time = found.time === undefined ? null : Math.min(found.time, ...earlier.map((before) => before.time))

  const { authors, repository = null, doubt } = found
  return { authors, submission, time, commit, repository, doubt, remarks }
}
