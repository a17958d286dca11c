/** The command `workshop gradescope`, which makes the zip file that Gradescope runs as an autograder. */
import { readFileSync, statSync } from "node:fs"
import { join } from "node:path"
import AdmZip from "adm-zip"
import { formatPackedSettings } from "../grade/autograder/packed-settings.ts"
import { FactStore } from "../grade/facts/fact-store.ts"
import { startGraders } from "../grade/run/graders.ts"
import { Authors } from "../grade/score/authors.ts"
import { describeOtherSuites, openCourse, readRoster, type Course } from "../grade/settings/course-folder.ts"
import { courseFiles } from "../grade/settings/layout.ts"
import { addsTests } from "../grade/settings/private.ts"
import { pathFrom } from "../grade/settings/private-files.ts"
import { requireProjects, type Settings } from "../grade/settings/settings.ts"
import { filesOfSuites } from "../grade/settings/suites-version.ts"
import { formatProjects, parseStages, type Stage } from "../../course/stages.ts"
import { withCleanUp } from "../../lib/clean-up.ts"
import { requireWritable } from "../../lib/files.ts"
import { tryGit } from "../../lib/git.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { courseRoot } from "../../lib/roots.ts"
import { print } from "../../lib/text/output.ts"
import { bold, formatList, formatSome, icon, wrap } from "../../lib/text/style.ts"
import { createCourseIfMissing } from "./grade/new-course.ts"

const scripts = "workshop/teach/integrations/gradescope"

/**
 * `workshop gradescope`: packs the workshop, the two scripts, and the course's settings and private tests. It leaves
 * out the roster, the submissions and the results.
 */
export async function gradescope(
  file: string,
  which: string,
  { course: folder }: { readonly course: string },
): Promise<void> {
  const projects = parseStages(which)
  createCourseIfMissing(folder)

  const course = openCourse(folder)
  requireProjects(course.settings, projects)

  const otherSuites = describeOtherSuites(course, projects)
  if (otherSuites !== undefined) throw new UsageError(otherSuites)

  const authors = new Authors(readRoster(folder), course.settings, new FactStore(folder).read())
  const settings = formatPackedSettings(course.settings, authors, projects)
  const packed = new Map([[courseFiles.settings, Buffer.from(settings)], ...privateFilesOf(course)])

  // In the autograder, a wrong private test would stop every student's run, and the instructor would not see why.
  await withCleanUp(async (after) => {
    const graders = await startGraders(course, after)
    for (const stage of projects.filter((each) => addsTests(course.privateTests, each))) await graders.check(stage)
  })

  const zip = packWorkshop()
  for (const name of ["setup.sh", "run_autograder"]) {
    zip.addFile(name, readFileSync(join(courseRoot, scripts, name)), "", 0o755)
  }
  for (const [path, content] of packed) zip.addFile(`course/${path}`, content)

  requireWritable("gradescope", file)
  zip.writeZip(file)

  print(`${icon.pass} ${bold(file)} grades ${formatProjects(projects)}, with ${formatList([...packed.keys()])}`)
  print(wrap(describeContainer(course.settings, projects), 0))
}

/** What `grade` itself needs, beside the submission. */
const ownMemoryMiB = 512

/** In minutes. Gradescope allows no more than the maximum. */
const timeouts = { step: 10, max: 40 }

/** Gradescope's defaults are 768 MB and 10 minutes, and a run that it stops gets 0 points and no feedback. */
function describeContainer({ limits }: Settings, projects: readonly Stage[]): string {
  const gigabytes = Math.ceil((10 * (limits.memoryMiB + ownMemoryMiB)) / 1024) / 10

  // A project that does badly on the reference solutions runs again, on the student's own earlier projects.
  const longestMinutes = (2 * projects.length * limits.seconds) / 60
  const minutes = timeouts.step * (Math.floor(longestMinutes / timeouts.step) + 1)

  const advice = `In the assignment's "Autograder Settings", choose a container with at least ${gigabytes} GB and one CPU, and a timeout of ${Math.min(minutes, timeouts.max)} minutes.`
  if (minutes <= timeouts.max) return advice
  return `${advice} That is Gradescope's longest, and a submission that hangs can need more, so split the assignment, or lower "seconds" in ${courseFiles.settings}.`
}

/**
 * Packs the files that git tracks, as they are now, and whatever else is part of the suites. The last commit would not
 * do, since an uncommitted change can be part of the version that the course uses.
 */
function packWorkshop(): AdmZip {
  const tracked = tryGit(courseRoot, ["ls-files", "-z"])?.split("\0")
  if (!tracked) throw new UsageError("gradescope: expected to run in a git clone of the workshop")

  const zip = new AdmZip()
  for (const path of new Set([...tracked, ...filesOfSuites()])) {
    const stat = statSync(join(courseRoot, path), { throwIfNoEntry: false })
    if (stat?.isFile()) zip.addFile(path, readFileSync(join(courseRoot, path)), "", stat.mode & 0o777)
  }
  return zip
}

/** The private tests and planted bugs, by their paths in the course folder. */
function privateFilesOf({ folder, privateTests }: Course): readonly (readonly [string, Buffer])[] {
  const paths = privateTests.files.map((file) => pathFrom(privateTests.folder, file))

  const outside = paths.filter((path) => path.startsWith("../"))
  if (outside.length > 0) {
    throw new UsageError(`${folder}: a test needs ${formatSome(outside)}; copy it into the folder, and import the copy`)
  }

  return paths.map((path) => [path, readFileSync(join(privateTests.folder, path))])
}
