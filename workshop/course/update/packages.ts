/** The two files that list the packages, and what a repository lacks if it has kept its own. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { tryGit } from "../../lib/git.ts"
import { cyan } from "../../lib/text/style.ts"
import { manifestSchema, packagesOf } from "../manifest.ts"

export const manifest = "package.json"
export const lockfile = "package-lock.json"

function packagesIn(text: string): ReadonlyMap<string, string> {
  return packagesOf(manifestSchema.partial().parse(JSON.parse(text)))
}

/**
 * The course's packages that a repository's own package.json lacks, or has in another version.
 * @param course  a commit of the course. If git does not have it, nothing is known to be missing
 * @returns arguments for `npm install`, such as `dequal@2.0.3`
 */
export function packagesToInstall(repository: string, course: string): readonly string[] {
  const wanted = packagesIn(tryGit(repository, ["cat-file", "blob", `${course}:${manifest}`]) ?? "{}")
  const own = packagesIn(readFileSync(join(repository, manifest), "utf8"))

  const different = [...wanted].filter(([name, version]) => own.get(name) !== version)
  return different.map(([name, version]) => `${name}@${version}`)
}

/** This one command changes package.json and the lockfile together, and loses nothing that the student has added. */
export function formatHowToInstall(packages: readonly string[]): readonly string[] {
  const command = cyan(`npm install --save-exact ${packages.join(" ")}`)
  return ["Your package.json lacks the course's latest packages. To get them, and keep your own, run:", `  ${command}`]
}
