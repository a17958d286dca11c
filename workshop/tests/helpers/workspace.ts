/** A student's folder, in which a test writes code. */
import { cpSync, existsSync, readdirSync, readFileSync, rmSync } from "node:fs"
import { join, posix } from "node:path"
import { projectsPage } from "../../course/own-repository/contents.ts"
import { readSkeletons } from "../../course/skeletons.ts"
import { writeFiles } from "../../lib/files.ts"
import { checkout } from "./copy-course.ts"
import { solutionWithBug, writtenByStudent } from "./student-work.ts"
import { replaced, withStubFilled } from "./text.ts"

const skeletons = new Map(Object.entries(readSkeletons()))
const skeletonFolders = new Set([...skeletons.keys()].map((file) => posix.dirname(file)))

const hasText = (path: string, text: string): boolean => existsSync(path) && readFileSync(path, "utf8") === text

export class Workspace {
  readonly path: string

  constructor(path: string) {
    this.path = path
  }

  read(file: string): string {
    return readFileSync(join(this.path, file), "utf8")
  }

  write(file: string, text: string): void {
    writeFiles(this.path, [[file, text]])
  }

  /** Replaces the first match in a file, which must not be a copy of a reference solution. */
  edit(file: string, find: string | RegExp, replacement: string): void {
    this.write(file, replaced(this.read(file), find, replacement))
  }

  /** Puts an expression in place of a skeleton's call `notImplemented("name", …)`, whichever rules that call lists. */
  fillStub(file: string, name: string, expression: string): void {
    this.write(file, withStubFilled(this.read(file), name, expression))
  }

  /** Copies model-written work on a project into `projects/`. Use it where a test edits the code or quotes it. */
  copyStudentWork(name: string): void {
    writeFiles(this.path, writtenByStudent(name))
  }

  /** Copies the reference solution to a bug's project into `projects/`, with that bug planted. */
  plant(bug: string): void {
    writeFiles(this.path, solutionWithBug(bug))
  }

  /** Copies a project's reference solution into the student's `projects/`. */
  solve(name: string): void {
    cpSync(join(checkout, "solutions", name), join(this.path, "projects", name), { recursive: true })
  }

  /** Makes `projects/` what a new student has. */
  restoreSkeletons(): void {
    this.#removeAdditions("projects")

    for (const [file, text] of skeletons) {
      const copy = join(this.path, file)
      if (hasText(copy, text)) continue

      // The cached bundles stay valid only if their sources keep their times.
      const original = join(checkout, file)
      if (hasText(original, text)) cpSync(original, copy, { preserveTimestamps: true })
      else this.write(file, text)
    }
  }

  #removeAdditions(folder: string): void {
    if (!existsSync(join(this.path, folder))) return

    for (const entry of readdirSync(join(this.path, folder), { withFileTypes: true })) {
      const path = `${folder}/${entry.name}`
      const isOriginal = entry.isFile() && (skeletons.has(path) || path === projectsPage)
      if (entry.isDirectory() && skeletonFolders.has(path)) this.#removeAdditions(path)
      else if (!isOriginal) rmSync(join(this.path, path), { recursive: true })
    }
  }
}
