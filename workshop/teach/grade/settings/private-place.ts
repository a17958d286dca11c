/** Keeps a course folder away from `kit`, the website and `git push`, which would take it to the students. */
import { appendFileSync, existsSync, mkdirSync, realpathSync } from "node:fs"
import { dirname, isAbsolute, join, relative, resolve, sep } from "node:path"
import { kitFile } from "../../../course/stages.ts"
import { realPlaceOf } from "../../../lib/files.ts"
import { git, tryGit } from "../../../lib/git.ts"
import { memoize } from "../../../lib/memoize.ts"
import { courseRoot } from "../../../lib/roots.ts"
import { UsageError } from "../../../lib/usage-error.ts"

const publishedFolders = ["", "docs", "projects", "solutions", "tests", "workshop"]

/** @returns `undefined` if the folder is outside the clone */
function pathInClone(folder: string): string | undefined {
  const path = relative(realpathSync(courseRoot), realPlaceOf(resolve(folder)))
  const isOnAnotherDrive = isAbsolute(path)
  return path.split(sep)[0] === ".." || isOnAnotherDrive ? undefined : path.replaceAll(sep, "/")
}

/** @throws UsageError if the folder is in a kit, or among the workshop's own files */
export function requirePrivatePlace(folder: string): void {
  const kit = ancestorsOf(realPlaceOf(resolve(folder))).find((ancestor) => existsSync(join(ancestor, kitFile)))
  if (kit !== undefined) {
    throw new UsageError(
      `--course ${folder}: this is inside the kit ${kit}, which students can read. Use another place`,
    )
  }

  const path = pathInClone(folder)
  if (path === undefined) return

  if (publishedFolders.includes(path.split("/")[0] ?? "")) {
    throw new UsageError(
      `--course ${folder}: this would be published with the workshop. Use a folder such as "course", or one outside this repository`,
    )
  }
  if (hasTrackedFiles(path)) {
    throw new UsageError(
      `--course ${folder}: the workshop's git repository has files of this folder, so a push would publish them. Move the folder, or take it out with: git rm -r --cached ${path}`,
    )
  }
}

function ancestorsOf(path: string): readonly string[] {
  return dirname(path) === path ? [path] : [path, ...ancestorsOf(dirname(path))]
}

const isClone = (): boolean => existsSync(join(courseRoot, ".git"))

/** One command opens the course many times, and starting git takes longer than the rest of that. */
const hasTrackedFiles = memoize(
  (path: string) => isClone() && Boolean(tryGit(courseRoot, ["ls-files", "--", `:(literal)${path}`])),
)

/** Has the clone's git ignore a course folder. A `.gitignore` in it would hide it from its own repository too. */
export function hideFromGit(folder: string): void {
  const path = pathInClone(folder)
  if (path !== undefined && isClone()) exclude(path)
}

const exclude = memoize((path: string): true => {
  if (tryGit(courseRoot, ["check-ignore", "--quiet", "--", path]) !== undefined) return true

  const file = resolve(courseRoot, git(courseRoot, ["rev-parse", "--git-path", "info/exclude"]))
  mkdirSync(dirname(file), { recursive: true })
  appendFileSync(file, `\n/${path.replace(/[\\*?[ ]/g, "\\$&")}\n`)
  return true
})
