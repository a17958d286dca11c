/** The command `workshop update` in a student's own repository, where the course is a package. */
import { spawnSync } from "node:child_process"
import { rmSync } from "node:fs"
import { join, readText } from "#host/files"
import { manifestSchema } from "../../../course/manifest.ts"
import {
  addTarball,
  gitAddressOf,
  homeOfCourse,
  isTarball,
  keptTarball,
  latestCourse,
  type Dependency,
} from "../../../course/own-repository/dependency.ts"
import { npm } from "../../../course/own-repository/installed.ts"
import { installedCourse } from "../../../course/package-links.ts"
import {
  filesFitPackage,
  refreshAll,
  requireLockedCourse,
  type Refreshed,
} from "../../../course/own-repository/refresh.ts"
import { addressSetting } from "../../../course/update/update.ts"
import { workshopVersion } from "../../../lib/files.ts"
import { tryGit } from "../../../lib/git.ts"
import { courseRoot, workRoot } from "../../../lib/roots.ts"
import { print } from "../../../lib/text/output.ts"
import { count, cyan, icon, yellow } from "../../../lib/text/style.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import { coursePackage } from "../../../lib/work-folder.js"
import { absolute, indented } from "./update.ts"

/** Installs the latest course. That course's own `update` then finds that the files do not fit, and replaces them. */
export async function updatePackage(typedAddress: string | undefined): Promise<boolean> {
  requireLockedCourse()
  if (typedAddress === undefined && !filesFitPackage()) {
    formatRefresh(refreshAll(workRoot)).forEach(print)
    return true
  }

  const address = typedAddress === undefined ? homeOfCourse() : absolute(typedAddress)
  if (address === undefined) {
    throw new UsageError("this repository does not know where a newer course is. Run: npx workshop update ADDRESS")
  }

  print(`Fetching ${address} …`)
  const latest = await latestCourse(address)
  if (latest !== undefined && latest.spec !== currentSpec()) await install(latest)

  // A tarball never changes, so only a git repository is worth remembering.
  if (typedAddress !== undefined && !isTarball(address)) {
    tryGit(workRoot, ["config", "--local", "--", addressSetting, gitAddressOf(address)])
  }

  if (filesFitPackage()) {
    print(`Nothing new in ${address}.`)
    return true
  }

  const command = join(courseRoot, "workshop/bin/packaged.js")
  return spawnSync(process.execPath, [command, "update"], { cwd: workRoot, stdio: "inherit" }).status === 0
}

function currentSpec(): string {
  const manifest = manifestSchema.partial().parse(JSON.parse(readText(join(workRoot, "package.json"))))
  return manifest.dependencies?.[coursePackage] ?? ""
}

async function install(latest: Dependency): Promise<void> {
  const specs = [currentSpec(), latest.spec]
  addTarball(workRoot, latest)

  try {
    await npm(workRoot, ["install", `${coursePackage}@${latest.spec}`], "installing the course")
  } finally {
    const unused = specs.filter((spec) => spec !== currentSpec()).flatMap((spec) => keptTarball.exec(spec)?.[1] ?? [])
    for (const name of unused) rmSync(join(workRoot, name), { force: true })
  }
}

function formatRefresh({ updated, kept }: Refreshed): readonly string[] {
  const lines = [
    `${icon.pass} Release ${workshopVersion()} of the course is installed, with ${count(updated.length, "file")} updated. Your own work is unchanged.`,
  ]

  if (kept.length > 0) {
    lines.push(
      yellow("The course has a new version of these files, but yours differ and were kept:"),
      ...indented(kept),
      `To read a new skeleton, lesson or guide, open the same path in ${cyan(installedCourse)}.`,
    )
  }
  return [...lines, `Nothing was committed. To see what has changed, run: ${cyan("git status")}`]
}
