/** The files of an instructor's private folder, and which of them are used. */
import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from "node:fs"
import { dirname, join, relative, resolve } from "node:path"
import { isOurCode } from "../../run/bundle-suite.ts"

/** Only `exam make` reads it. It is no part of grading, and is not packed for Gradescope. */
export const questionsFile = "questions.json"

const isCode = (path: string): boolean => /\.[cm]?[jt]sx?$/i.test(path)

/**
 * All files, relative to the folder. Links are followed. Packages and hidden files, such as an editor's, are left out.
 */
export function filesBelow(folder: string, above: readonly string[] = []): readonly string[] {
  const real = realpathSync(folder)
  if (above.includes(real)) return []
  const names = readdirSync(folder).filter((name) => !/^\.|~$|^node_modules$/.test(name))
  return names.toSorted().flatMap((name) => {
    const path = join(folder, name)
    if (!existsSync(path)) throw new Error(`${path} is a link to a file that does not exist`)
    return statSync(path).isDirectory() ? filesBelow(path, [...above, real]).map((file) => `${name}/${file}`) : [name]
  })
}

/** The real paths of these files, and of all others of the instructor's that they name in quotes, as an import does. */
export function withImports(paths: readonly string[]): ReadonlySet<string> {
  const found = new Set(paths.map((path) => realpathSync(path)))
  for (const from of found) {
    const quoted = isCode(from) ? readFileSync(from, "utf8").matchAll(/(?<=["'])[\w.][^"'\n\0]{0,200}(?=["'])/g) : []
    for (const [text] of quoted) {
      const path = resolve(dirname(from), text)
      const file = [path, `${path}.ts`, `${path}.js`, path.replace(/js$/, "ts"), join(path, "index.ts")].find(isFile)
      if (file !== undefined && !isOurCode(realpathSync(file))) found.add(realpathSync(file))
    }
  }
  return found
}

const isFile = (path: string): boolean => existsSync(path) && statSync(path).isFile()

/** Whether a file looks as if it should count. Notes, class lists and the like do not. */
export function seemsMeantToCount(folder: string, file: string): boolean {
  const has = (pattern: RegExp): boolean => pattern.test(readFileSync(join(folder, file), "latin1"))
  if (/\.md$/i.test(file)) return false
  if (/^bugs\/|\.(diff|patch)$|\.(test|spec)\.|(^|\/)grading\.js/i.test(file)) return true
  if (isCode(file)) return file.startsWith("checks/") || has(/["']#(suite|tests\/)/)
  const hasScheme = existsSync(join(folder, "grading.json"))
  return !hasScheme && /\.json\w?$/i.test(file) && has(/"(worth|further|due|late|extensions|seeds)"\s*:/)
}

/** A path as it is written in messages and archives. */
export const pathFrom = (folder: string, path: string): string => relative(folder, path).replaceAll("\\", "/")
