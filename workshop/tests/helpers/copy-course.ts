/**
 * Copies the course for tests. This file imports none of the tools, so it can run before they fix their `courseRoot`.
 */
import { cpSync, symlinkSync } from "node:fs"
import { join, relative, sep } from "node:path"

/** The repository that has this file. In the slow tests, `courseRoot` is a copy of it: see `scratch-root.ts`. */
export const checkout = join(import.meta.dirname, "../../..")

/** The caches in `.workshop` that copies can reuse. They hold none of a student's results. */
export const caches = ["command", "bundles", "suites", "zod", "outlines.bin"]

const notCopied = [".git", ".backups", "node_modules", "data", "course"]

function isCopied(from: string): boolean {
  const [folder = "", name] = relative(checkout, from).split(sep)
  if (folder === ".workshop" && name !== undefined) return caches.includes(name)
  return !notCopied.includes(folder)
}

/** Copies the repository, including uncommitted changes, but without the packages. */
export function copyCourse(to: string): void {
  cpSync(checkout, to, { recursive: true, preserveTimestamps: true, filter: isCopied })
}

export function linkPackages(repository: string): void {
  // Unlike a symbolic link, a junction needs no privileges on Windows.
  symlinkSync(join(checkout, "node_modules"), join(repository, "node_modules"), "junction")
}
