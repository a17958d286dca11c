/** Tests that a result of the wrong type (or "shape") gets a clear message, and never crashes a suite. */
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { afterAll, expect, test } from "vitest"
import { stages, type Stage } from "../../../course/stages.ts"
import { courseRoot } from "../../../lib/roots.ts"
import { skeletonOf } from "../../../course/skeletons.ts"
import { SuiteRunner } from "../../../test-runner/run/suite-runner.ts"
import { makeSkeletonRoot } from "../../../teach/verify/jobs.ts"
import { withoutOurFrames } from "../../../lib/text/stack.ts"
import { TestFailure } from "../../../test-runner/suite/failure.ts"
import { loadProject } from "../../../test-runner/suite/load-project.ts"
import { defaultConfig } from "../../../test-runner/suite/protocol.ts"
import { makeFolder } from "../../helpers/folder.ts"

/** Values that no export may return: as source code, and as a pattern for how a message shows them. */
const oddValues = [
  { code: "undefined", shown: "undefined" },
  { code: "Promise.resolve(Symbol.iterator)", shown: "(a Promise|Symbol\\(Symbol.iterator\\))" },
  { code: "123n", shown: "123n" },
  { code: "[[[]]]", shown: "(\\[ \\[ \\[\\] \\] \\]|\\[ \\[\\] \\])" },
] as const

/** The module through which each suite calls the project under test. */
const subjects: readonly (() => Promise<{ readonly project: object }>)[] = [
  () => import("../../../../tests/01-kv-server/support/project.ts"),
  () => import("../../../../tests/02-traffic-light/support/project.ts"),
  () => import("../../../../tests/03-planning/support/project.ts"),
  () => import("../../../../tests/04-the-log/support/project.ts"),
  () => import("../../../../tests/05-log-replication/support/project.ts"),
  () => import("../../../../tests/06-consensus/support/project.ts"),
  () => import("../../../../tests/07-leader-election/support/project.ts"),
  () => import("../../../../tests/08-testing/support/project.ts"),
  () => import("../../../../tests/09-simulation/support/project.ts"),
  () => import("../../../../tests/10-the-system/support/project.ts"),
  () => import("../../../../tests/11-the-rest-of-raft/support/project.ts"),
]

/** The names in a contract's `Project`. */
function exportsOf({ name }: Stage): readonly string[] {
  const [, rest = ""] = skeletonOf(`projects/${name}/contract.ts`).split("export interface Project")
  const [body = ""] = rest.split("\n}")

  const members = body.matchAll(/^ {2}(?:readonly )?(\w+)[:(<]/gm)
  return [...members].map(([, member = ""]) => member)
}

/** Calls an export without arguments, or constructs it if its name is that of a class. */
async function callExport(project: object, name: string): Promise<unknown> {
  const found = Reflect.get(project, name) as new () => unknown
  const isClass = /^[A-Z]/.test(name)

  if (isClass) return await new found()
  return await Reflect.apply(found, undefined, [])
}

/** The exports whose shape is the student's choice. */
const ofAnyShape = ["emptyState", "initial"]

test.each(stages)("project $n: whatever an export is or returns, the message says what it must", async (stage) => {
  const { project } = (await subjects[stage.n - 1]?.()) ?? { project: {} }
  const names = exportsOf(stage).filter((name) => !ofAnyShape.includes(name))

  expect(names.length).toBeGreaterThan(2)

  for (const { code, shown } of oddValues) {
    const module = join(makeFolder(), "index.mjs")
    writeFileSync(module, names.map((name) => `export function ${name}() { return ${code} }`).join("\n"))

    await loadProject({
      ...defaultConfig,
      stage: stage.n,
      sourceRoot: courseRoot,
      kind: "projects",
      module,
      server: [],
      byTest: {},
    })

    for (const name of names) {
      const failure = await callExport(project, name).catch(
        (error: unknown) => error instanceof TestFailure && error.failure.summary,
      )

      const actual = `(returned|resolved to|is) .*(${shown}|Function|\\{\\})`
      expect(failure).toMatch(new RegExp(`^\`(new )?${name}\` ${actual}.*, but (\\S+ ){3}\\S`))
    }
  }
})

const runner = new SuiteRunner()
afterAll(() => runner.close())

/** Skeletons in which every function and method returns one odd value after another. */
const sourceRoot = makeSkeletonRoot()
const results = [...oddValues.map(({ code }) => code), "null", "{}", '"text"']

writeFileSync(
  join(sourceRoot, "projects/not-implemented.ts"),
  `export class NotImplemented extends Error {}
  let calls = 0
  export const notImplemented = () => [${results.join()}][calls++ % ${results.length}]`,
)

test.each(stages)(
  "suite $n blames such results on the project, and shows no stack frame of the workshop's",
  async (stage) => {
    const earlierProjects = stages.slice(0, stage.n - 1).map(({ n }) => n)
    const source = { sourceRoot, referenceProjects: earlierProjects }

    const tests = await runner.test(stage, source, {
      select: (all) => all.filter(({ expensive }) => !expensive),
      // The first call of a random run already fails, and some odd values keep a test busy until its time is up.
      config: { thoroughness: 0.1, timeLimits: { computing: 400, waiting: 4000 } },
    })

    const stackFrame = /\n\s+at /
    for (const { id, failure } of tests) {
      const report = Object.values(failure ?? {}).join()
      expect(failure?.kind, `${id}: ${report}`).not.toBe("harness")
      expect(report, id).not.toMatch(stackFrame)
    }
    expect(tests.some(({ failure }) => failure?.kind === "type-mismatch")).toBe(true)
  },
)

test("a printed stack trace keeps only the student's frames", () => {
  const frameIn = (file: string) => `    at f (${join(courseRoot, file)}:1:2)`
  const studentFrame = frameIn("projects/04-the-log/index.ts")
  const workshopFrame = frameIn(".workshop/suite.mjs")

  const stack = [
    "Error: here",
    studentFrame,
    workshopFrame,
    "    at Array.map (<anonymous>)",
    "    at run (node:vm:3:4)",
    "meet at 10:30",
  ]

  expect(withoutOurFrames(stack.join("\n"))).toBe(["Error: here", studentFrame, "meet at 10:30"].join("\n"))
})
