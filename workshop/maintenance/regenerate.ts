/**
 * `npm run regenerate`: rewrites the generated files, and lists those that have changed. Most of them have a test that
 * fails when they are out of date, and that rewrites them under Vitest's option `-u`.
 */
import { spawnSync } from "node:child_process"
import { documents } from "../book/pages.ts"
import { stages, type Stage } from "../course/stages.ts"
import { filesIn, hashOf, readFiles, readTexts, typeScriptFilesIn } from "../lib/files.ts"
import { isSame } from "../lib/is-same.ts"
import { courseRoot } from "../lib/roots.ts"
import { print } from "../lib/text/output.ts"
import { bold, count, icon } from "../lib/text/style.ts"
import { UsageError } from "../lib/usage-error.ts"
import { readCaughtBy } from "../teach/verify/caught-by.ts"
import { loadMutants } from "../test-runner/bundle/load-mutants.ts"

interface Step {
  /** What the command writes. */
  readonly title: string
  readonly command: string
}

const recordSkeletons = "npm run --silent skeletons"
const update = (tests: readonly string[]): string => `npx vitest run ${tests.join(" ")} -u --reporter dot`

function testsWithSnapshots(): readonly string[] {
  const tests = readTexts(typeScriptFilesIn("workshop/tests").filter((path) => path.endsWith(".test.ts")))
  return [...tests].filter(([, text]) => text.includes(".toMatchSnapshot(")).map(([path]) => path)
}

/** Recording a project takes up to minutes, so it is done only if a planted bug has been added or removed. */
function hasOtherBugsThanRecorded(stage: Stage): boolean {
  const planted = loadMutants(stage).bugs.map(({ id }) => id)
  const recorded = [...readCaughtBy(stage).keys()]
  return !isSame(planted.toSorted(), recorded.toSorted())
}

/** The order matters, because the tests run in clones that have the recorded skeletons. */
function planSteps(): readonly Step[] {
  const recordBugs = ({ n }: Stage): Step => ({
    title: `caught-by.json of project ${n}`,
    command: `node workshop/bin/workshop.js verify ${n} --record`,
  })

  return [
    { title: "the record of the skeletons", command: recordSkeletons },
    { title: "the pictures", command: update(["maintenance/pictures"]) },
    {
      title: "the output that the documents show",
      command: update(["docs/examples", "docs/lock-service", "docs/your-own-system"]),
    },
    { title: "the record again, since the specs show output too", command: recordSkeletons },
    { title: "the snapshots of the screens", command: update(testsWithSnapshots()) },
    ...stages.filter(hasOtherBugsThanRecorded).map(recordBugs),
  ]
}

function hashesByPath(): ReadonlyMap<string, string> {
  const inFolders = ["docs", "tests", "workshop"].flatMap((folder) => filesIn(folder))
  const files = readFiles([...documents().map(({ path }) => path), ...inFolders])
  return new Map([...files].map(([path, content]) => [path, hashOf(content)]))
}

/** Runs every step, even after a failure, and returns whether all have succeeded. */
function regenerate(): boolean {
  const steps = planSteps()
  const before = hashesByPath()

  const failed: string[] = []
  for (const [i, { title, command }] of steps.entries()) {
    print(bold(`\nStep ${i + 1} of ${steps.length}: ${title}`))
    const { status } = spawnSync(command, { cwd: courseRoot, shell: true, stdio: "inherit" })
    if (status !== 0) failed.push(`Step ${i + 1} has failed, so this may be out of date: ${title}`)
  }

  const after = hashesByPath()
  const paths = new Set([...before.keys(), ...after.keys()])
  const changed = [...paths].filter((path) => before.get(path) !== after.get(path)).toSorted()

  print(bold(changed.length === 0 ? "\nNo file has changed." : `\n${count(changed.length, "file")} changed:`))
  for (const path of changed) print(`  ${path}`)
  for (const problem of failed) print(`${icon.fail} ${problem}`)
  return failed.length === 0
}

try {
  if (process.argv.length > 2) {
    throw new UsageError(
      "usage: npm run regenerate. To run only a part, see docs/contributing/testing.md#generated-files",
    )
  }
  process.exitCode = regenerate() ? 0 : 1
} catch (error) {
  if (!(error instanceof UsageError)) throw error
  process.stderr.write(`${error.message}\n`)
  process.exitCode = error.exitCode
}
