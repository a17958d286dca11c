/**
 * The names that Canvas gives to the files in a download:
 * https://github.com/instructure/canvas-lms/blob/master/lib/content_zipper.rb
 */
import { readFileSync, statSync } from "node:fs"
import { limits } from "../../../test-runner/sandbox/graded-files.ts"

/** An uploaded file has an id of its own. A text that was typed into Canvas, or a link, becomes a page without one. */
export const canvasName =
  /^(?<student>[^_@]+)(?<late>_late)?_(?<id>\d+)_(?:\d+_|(?=(?:text|link)\.html$))(?<file>.*)$/is

/** With anonymous grading, a name has neither the student nor their id. */
export const isAnonymousName = (name: string): boolean => /^(LATE_)?anon_[A-Za-z\d]{5}_(\d+_|text\.|link\.)/.test(name)

/** Canvas adds a number to a file that is handed in again, and a UUID from the eighth time on. */
const withSuffix =
  /^(?<whole>(?<stem>[\w-]+?)-(?:[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|\d+))(?<extension>(?:\.test)?\.(?:ts|py|go))$/

/** The names, without their extensions, that these files import from their own folder. */
export function importsIn(paths: readonly string[]): ReadonlySet<string> {
  const texts = paths
    .filter((path) => statSync(path).size <= limits.bytesPerFile)
    .map((path) => readFileSync(path, "utf8"))
  return new Set(texts.flatMap((text) => text.match(/(?<=["'`]\.\/)[\w-]+/g) ?? []))
}

/** Returns the name that the student gave to a file. `figure-2.ts` may be that name, and then their code imports it. */
export function withoutSuffix(file: string, imports: ReadonlySet<string>): string {
  const { whole, stem = "", extension = "" } = withSuffix.exec(file)?.groups ?? {}
  return whole === undefined || imports.has(whole) ? file : stem + extension
}
