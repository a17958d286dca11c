/** Compares what a suite's version depends on with what the bundler really reads. */
import { join } from "node:path"
import { expect, test } from "vitest"
import { skeletonOf } from "../../../course/skeletons.ts"
import { replicationStage, simulationStage, stages, testingStage } from "../../../course/stages.ts"
import { courseRoot } from "../../../lib/roots.ts"
import { entries } from "../../../raft/loader/entry-points.ts"
import { withoutComments } from "../../../lib/tokens.ts"
import { importsOf } from "../../../teach/grade/settings/imported-code.ts"
import { inputsOfSuite, loadedBy, preparesRun, runnerEntry } from "../../../teach/grade/settings/suite-inputs.ts"
import { testFilesOf } from "../../../test-runner/bundle/bundle-suite.ts"
import { referenceSource } from "../../../test-runner/compile/code-source.ts"
import { compile } from "../../../test-runner/compile/compile.ts"

/** The files, and the folders of the packages, that the bundler reaches from these files. */
async function readByBundler(paths: readonly string[]): Promise<readonly string[]> {
  const contents = paths.map((path) => `import ${JSON.stringify(join(courseRoot, path))}`).join("\n")
  const { metafile } = await compile(referenceSource, {
    stdin: { contents, resolveDir: courseRoot },
    packages: "external",
  })

  // The loop also visits the files that it adds.
  const found = new Set(paths)
  for (const from of found) {
    for (const { path, external } of metafile.inputs[from]?.imports ?? []) {
      const isPackage = external === true && /^(?!node:)[@\w]/.test(path)
      if (isPackage) found.add(`node_modules/${path}`)
      if (!external && !preparesRun(path)) found.add(path)
    }
  }
  return [...found]
}

const runnerFiles = [
  runnerEntry,
  "workshop/test-runner/process/node/worker.ts",
  "workshop/test-runner/sandbox/process.ts",
  "workshop/test-runner/suite/node-assert.ts",
]

test.each(stages)("the version of suite $n depends on all that is bundled for it", async (stage) => {
  const inputs = inputsOfSuite(stage)
  const loaded = Object.values(entries).flatMap(({ file }) => (inputs.has(file) ? [file] : []))

  const read = await readByBundler([
    ...runnerFiles,
    ...testFilesOf(stage),
    ...loaded,
    `solutions/${stage.name}/index.ts`,
  ])

  expect(read).toContain("node_modules/esbuild")
  expect(read.filter((path) => !inputs.has(path))).toEqual([])
})

test("`loadedBy` lists every helper of a suite that can load a Raft or read a file of the course", async () => {
  const runner = await readByBundler(runnerFiles)
  const all = new Set(stages.flatMap((stage) => [...inputsOfSuite(stage).keys()]))

  const canLoad = (path: string): boolean =>
    importsOf(path).files.some((file) => /\/(loader|load-mutants|roots)\.ts$/.test(file))
  const helpers = [...all].filter((path) => !runner.includes(path) && !path.startsWith("workshop/test-runner/"))

  // These need the root only to say where servers run and keep their data.
  const readNothing = ["workshop/raft/cluster/local-cluster.ts", "workshop/raft/cluster/student-data.ts"]
  expect(helpers.filter(canLoad).toSorted()).toEqual([...Object.keys(loadedBy), ...readNothing].toSorted())
})

test("a skeleton is an input without its comments", () => {
  const path = "projects/05-log-replication/index.ts"
  const corrected = `// Read rule 3 first.\n${skeletonOf(path)} /** And then rule 4. */`

  expect(inputsOfSuite(replicationStage).get(path)).toBe(withoutComments(corrected))
  expect(withoutComments('const a = "// b"')).not.toBe(withoutComments('const a = "// c"'))
})

test.each([
  ["tests/09-simulation/a-clock.test.ts", [simulationStage]],
  ["tests/09-simulation/support/tickets.ts", [simulationStage]],
  ["tests/05-log-replication/verification/trivial-tests.json", [replicationStage]],
  ["tests/05-log-replication/verification/bugs.diff", [testingStage, simulationStage]],
  ["tests/08-testing/verification/scored.json", [testingStage]],
  ["projects/05-log-replication/index.ts", stages.slice(replicationStage.n - 1)],
  ["workshop/languages/python/main.py", stages],
  ["tests/05-log-replication/verification/caught-by.json", []],
  ["tests/09-simulation/verification/bugs-run.diff", []],
  ["workshop/raft/scenes/replay.ts", []],
  ["node_modules/eslint", []],
  ["package.json", []],
])("%s is an input only of the suites that use it", (name, expected) => {
  expect(stages.filter((stage) => inputsOfSuite(stage).has(name))).toEqual(expected)
})
