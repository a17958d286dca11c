/** The files of an instructor's private folder, and which of them are used. */
import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from "node:fs"
import { dirname, join, relative, resolve } from "node:path"
import { isWorkshopCode } from "../../../run/bundle-suite.ts"

/**
 * The file with an instructor's own exam questions. Only `exam make` reads it. It plays no part in grading projects,
 * and is not packed for Gradescope.
 */
export const questionsFile = "questions.json"

const isCode = (path: string): boolean => /\.[cm]?[jt]sx?$/i.test(path)

/**
 * All files, relative to the folder. Links are followed. Packages and hidden files, such as an editor's, are left out.
 */
export function filesBelow(folder: string, ancestors: readonly string[] = []): readonly string[] {
  const real = realpathSync(folder)
  if (ancestors.includes(real)) return []

  const names = readdirSync(folder).filter((name) => !/^\.|~$|^node_modules$/.test(name))
  return names.toSorted().flatMap((name) => {
    const path = join(folder, name)
    if (!existsSync(path)) throw new Error(`${path} is a link to a file that does not exist`)
    return statSync(path).isDirectory()
      ? filesBelow(path, [...ancestors, real]).map((file) => `${name}/${file}`)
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

const nameOfGradingFile = /^bugs\/|\.(diff|patch)$|\.(test|spec)\.|(^|\/)grading\.js/i
const importOfSuite = /["']#(suite|tests\/)/
const keyOfScheme = /"(worth|further|due|late|extensions|seeds)"\s*:/

/** Whether a file looks as if it should affect grading. Notes, class lists and the like do not. */
export function seemsMeantToCount(folder: string, file: string): boolean {
  const contains = (pattern: RegExp): boolean => pattern.test(readFileSync(join(folder, file), "latin1"))

  if (/\.md$/i.test(file)) return false
  if (nameOfGradingFile.test(file)) return true
  if (isCode(file)) return file.startsWith("tests/") || contains(importOfSuite)

  const hasScheme = existsSync(join(folder, "grading.json"))
  return !hasScheme && /\.json\w?$/i.test(file) && contains(keyOfScheme)
}

/** A path as it is written in messages and archives. */
export const pathFrom = (folder: string, path: string): string => relative(folder, path).replaceAll("\\", "/")
