/** Finds the files of an instructor's own tests in a course folder, and says which of them are used. */
import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from "node:fs"
import { basename, dirname, join, relative, resolve } from "node:path"
import { isWorkshopCode } from "../../../test-runner/bundle/suite-imports.ts"
import { courseFiles } from "./layout.ts"

const isCode = (path: string): boolean => /\.[cm]?[jt]sx?$/i.test(path)

/** Whether a file is neither code nor a copy of code, such as `helper.ts.bak`. */
export const isData = (path: string): boolean => !/\.[cm]?[jt]sx?\b/i.test(basename(path))

/** Whether a path in the course folder has students' work, names or scores, or the seeds. */
export function isAboutStudents(path: string): boolean {
  const { settings, roster, comments, submissions, results, out } = courseFiles
  return [settings, roster, comments, submissions, results, out].includes(path.split("/")[0] ?? "")
}

/**
 * The files in a course folder that could be the instructor's tests, relative to it. Links are followed. Packages and
 * hidden files, such as an editor's, are left out.
 */
export function instructorsFilesIn(folder: string, ancestors: readonly string[] = []): readonly string[] {
  const real = realpathSync(folder)
  if (ancestors.includes(real)) return []

  const isSkipped = (name: string): boolean =>
    /^\.|~$|\.tmp$|^node_modules$/.test(name) || (ancestors.length === 0 && isAboutStudents(name))
  const names = readdirSync(folder).filter((name) => !isSkipped(name))

  return names.toSorted().flatMap((name) => {
    const path = join(folder, name)
    if (!existsSync(path)) throw new Error(`${path} is a link to a file that does not exist`)
    return statSync(path).isDirectory()
      ? instructorsFilesIn(path, [...ancestors, real]).map((file) => `${name}/${file}`)
      : [name]
  })
}

/** Text in quotes that could be a relative path. */
const quotedPath = /(?<=["'])[\w.][^"'\n\0]{0,200}(?=["'])/g

/**
 * Returns the real paths of these files, and of all files that they import, directly or indirectly. Any relative path
 * in quotes counts as an import. The workshop's own files are left out.
 */
export function withImports(paths: readonly string[]): ReadonlySet<string> {
  const found = new Set(paths.map((path) => realpathSync(path)))

  // The loop also visits the files that it adds.
  for (const from of found) {
    if (!isCode(from)) continue

    for (const [text] of readFileSync(from, "utf8").matchAll(quotedPath)) {
      const path = resolve(dirname(from), text)
      const file = [path, `${path}.ts`, `${path}.js`, path.replace(/js$/, "ts"), join(path, "index.ts")].find(isFile)
      if (file !== undefined && !isWorkshopCode(realpathSync(file))) found.add(realpathSync(file))
    }
  }

  return found
}

const isFile = (path: string): boolean => existsSync(path) && statSync(path).isFile()

const nameOfGradingFile = /^bugs\/|\.(diff|patch)$|\.(test|spec)\./i
const importOfSuite = /["']#(suite|tests\/)/

/** Whether a file looks as if it should affect grading. Notes, class lists and the like do not. */
export function seemsMeantToCount(folder: string, file: string): boolean {
  if (/\.md$/i.test(file)) return false
  if (nameOfGradingFile.test(file)) return true
  return isCode(file) && (file.startsWith("tests/") || importOfSuite.test(readFileSync(join(folder, file), "latin1")))
}

/** A path as it is written in messages and archives. */
export const pathFrom = (folder: string, path: string): string => relative(folder, path).replaceAll("\\", "/")
