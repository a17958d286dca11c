/** Brings a course's `out/` up to date with its facts and settings. */
import { existsSync, mkdirSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { writeAtomically } from "#host/files"
import { formatPerson } from "../people/person.ts"
import type { FactStore } from "./facts/fact-store.ts"
import { aboutAssumptions } from "./out/assumptions.ts"
import type { ScoreChange } from "./out/changes.ts"
import type { OpenQuestion } from "./out/question.ts"
import { writeOut, type OutOptions } from "./out/write-out.ts"
import { newlyExported } from "./out/platforms/platform-files.ts"
import { Authors } from "./score/authors.ts"
import { computeGradebook, newMemberships, type Gradebook } from "./score/gradebook.ts"
import { commentsFolderOf, readComments } from "./settings/comments.ts"
import { openCourse, readRoster, rosterPath, settingsPath } from "./settings/course-folder.ts"
import { migrateCourse } from "./settings/folder-format.ts"
import { courseFiles } from "./settings/layout.ts"

export const outFolderOf = (folder: string): string => join(folder, courseFiles.out)

/** Computes the gradebook from the course folder as it is now. */
export function readGradebook(folder: string, store: FactStore): Gradebook {
  return computeGradebook(openCourse(folder), readRoster(folder), store.read())
}

/**
 * Another run may add a fact and write its `out/` while we are computing ours, and we would then overwrite newer scores
 * with older ones. So we look again after writing. If the folder keeps changing, the run that changes it has yet to
 * write its own `out/`, and we can stop.
 */
const maxAttempts = 5

interface Published {
  readonly gradebook: Gradebook
  readonly changes: readonly ScoreChange[]
  /** What rests on an assumption, if the folder had an older format until now. */
  readonly assumptions: readonly OpenQuestion[]
}

export function publish(folder: string, store: FactStore, options: OutOptions): Published {
  const changes: ScoreChange[] = []

  for (let attempt = 1; ; attempt++) {
    const before = stateOf(folder, store)
    const gradebook = readGradebook(folder, store)
    if (gradebook.projects.length + gradebook.exams.length > 0) {
      for (const file of [courseFiles.settings, courseFiles.roster]) store.keepVersionOf(file, Date.now())
    }
    store.addMemberships(newMemberships(gradebook), Date.now())
    store.addExported(newlyExported(gradebook), Date.now())

    // The instructor can then save a comment without having to know what its folder is called.
    for (const { stage } of gradebook.projects) mkdirSync(join(folder, commentsFolderOf(stage)), { recursive: true })

    changes.push(...writeOut(outFolderOf(folder), gradebook, options))
    writePending(folder, gradebook)

    if (attempt === maxAttempts || stateOf(folder, store) === before) {
      const wasOlder = migrateCourse(folder)
      return { gradebook, changes, assumptions: wasOlder ? aboutAssumptions(gradebook) : [] }
    }
  }
}

/**
 * Tells the scripts that send feedback who has no final score yet. It is written last and every time, so that they can
 * also tell whether anything in the course folder has changed since.
 */
function writePending(folder: string, { rows }: Gradebook): void {
  const pending = rows.filter(({ total }) => total.outcome.kind === "pending")
  const lines = pending.map(({ student }) => `${formatPerson(student)}\n`)
  writeAtomically(join(outFolderOf(folder), "pending.txt"), lines.join(""))
}

/** Records whose the work is by now, so that what is collected next cannot change that. */
export function recordOwners(folder: string, store: FactStore): void {
  const { unrecorded } = new Authors(readRoster(folder), openCourse(folder).settings, store.read())
  store.addMemberships([...unrecorded.values()], Date.now())
}

/** Returns a text that is different whenever the settings, the roster or a comment has been edited. */
export function decisionsIn(folder: string): string {
  const files = [settingsPath(folder), rosterPath(folder)].filter(existsSync)
  const comments = readComments(folder).flatMap(({ path, text }) => [path, text])
  return [...files.map((file) => readFileSync(file, "utf8")), ...comments].join("\n")
}

const stateOf = (folder: string, store: FactStore): string => decisionsIn(folder) + store.listing()
