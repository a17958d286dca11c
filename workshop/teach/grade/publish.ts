/** Brings a course's `out/` up to date with its facts and settings. */
import { existsSync, mkdirSync, readFileSync } from "node:fs"
import { join } from "node:path"
import type { FactStore } from "./facts/fact-store.ts"
import type { ScoreChange } from "./out/changes.ts"
import { writeOut, type OutOptions } from "./out/write-out.ts"
import { computeGradebook, newMemberships, type Gradebook } from "./score/gradebook.ts"
import { commentsFolderOf, readComments } from "./settings/comments.ts"
import { openCourse, readRoster, rosterPath, settingsPath } from "./settings/course-folder.ts"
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

export function publish(
  folder: string,
  store: FactStore,
  options: OutOptions,
): { gradebook: Gradebook; changes: readonly ScoreChange[] } {
  const changes: ScoreChange[] = []

  for (let attempt = 1; ; attempt++) {
    const before = stateOf(folder, store)
    const gradebook = readGradebook(folder, store)
    if (gradebook.projects.length + gradebook.exams.length > 0) {
      for (const file of [courseFiles.settings, courseFiles.roster]) store.keepVersionOf(file, Date.now())
    }
    store.addMemberships(newMemberships(gradebook), Date.now())

    // The instructor can then save a comment without having to know what its folder is called.
    for (const { stage } of gradebook.projects) mkdirSync(join(folder, commentsFolderOf(stage)), { recursive: true })

    changes.push(...writeOut(outFolderOf(folder), gradebook, options))

    if (attempt === maxAttempts || stateOf(folder, store) === before) return { gradebook, changes }
  }
}

/** Returns a text that is different whenever the settings, the roster or a comment has been edited. */
export function decisionsIn(folder: string): string {
  const files = [settingsPath(folder), rosterPath(folder)].filter(existsSync)
  const comments = readComments(folder).flatMap(({ path, text }) => [path, text])
  return [...files.map((file) => readFileSync(file, "utf8")), ...comments].join("\n")
}

const stateOf = (folder: string, store: FactStore): string => decisionsIn(folder) + store.listing()
