/** The command `workshop gradescope`, which makes the zip file that Gradescope runs as an autograder. */
import { existsSync, readFileSync, realpathSync, rmSync } from "node:fs"
import { join } from "node:path"
import AdmZip from "adm-zip"
import { readScheme } from "../../classroom/grade/score/points.ts"
import { pathFrom } from "../../classroom/grade/settings/private-files.ts"
import { openPrivate } from "../../classroom/grade/settings/private.ts"
import { requireWritable } from "../../lib/files.ts"
import { git, reasonOf } from "../../lib/git.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { root } from "../../lib/root.ts"
import { print } from "../../lib/text/output.ts"
import { bold, formatList, formatSome, icon } from "../../lib/text/style.ts"
import { warn } from "./grade-warnings.ts"

const scripts = "workshop/classroom/grade/ready/gradescope"

/**
 * `workshop gradescope`: packs the last commit, the two scripts and the private folder, which git ignores, as an
 * autograder.
 */
export function gradescope(file: string, options: { readonly private?: string }): void {
  const defaultFolder = join(root, "private")
  const folder = options.private ?? (existsSync(defaultFolder) ? defaultFolder : undefined)
  const privateFiles = folder === undefined ? new Map<string, Buffer>() : readPrivate(folder)

  const zip = archiveHead(file)
  for (const { entryName } of zip.getEntries().filter((entry) => entry.entryName.startsWith("private/"))) {
    zip.deleteFile(entryName)
  }
  for (const name of ["setup.sh", "run_autograder"]) {
    zip.addFile(name, readFileSync(join(root, scripts, name)), "", 0o755)
  }
  for (const [path, content] of privateFiles) zip.addFile(`private/${path}`, content)
  zip.writeZip(file)

  const description =
    privateFiles.size === 0
      ? "no private folder, so no deadlines"
      : `private/ with ${formatList([...privateFiles.keys()])}`
  print(`${icon.pass} ${bold(file)}: your last commit, the two scripts, and ${description}`)

  const changed = git(root, ["diff", "--name-only", "HEAD", "--", ".", `:!${scripts}`, ":!private"])
  if (changed !== "") warn(`these changes are not committed, so they are left out: ${formatSome(changed.split("\n"))}`)
}

function archiveHead(file: string): AdmZip {
  requireWritable("gradescope", file)

  try {
    const output = realpathSync(file)
    git(root, ["archive", "--format=zip", `--output=${output}`, "HEAD"])
    return new AdmZip(readFileSync(output))
  } catch (error) {
    throw new UsageError(`gradescope: expected a clone with a commit: ${reasonOf(error)}`)
  } finally {
    rmSync(file) // without the private folder, it must not be uploaded
  }
}

/** The files that grading uses, by their paths in the folder. */
function readPrivate(path: string): ReadonlyMap<string, Buffer> {
  const { folder, files } = openPrivate(path)
  readScheme(path)

  const outside = files.find((file) => pathFrom(folder, file).startsWith("../"))
  if (outside !== undefined) {
    throw new UsageError(
      `--private ${path}: a test needs ${outside}; copy that file into the folder, and import the copy`,
    )
  }

  return new Map(files.map((file) => [pathFrom(folder, file), readFileSync(file)]))
}
