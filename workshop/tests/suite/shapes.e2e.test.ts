import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { afterAll, expect, test } from "vitest"
import { stages, type Stage } from "../../course/stages.ts"
import { root } from "../../lib/root.ts"
import { skeletonOf } from "../../course/skeletons.ts"
import { SuiteRunner } from "../../run/suite-runner.ts"
import { makeSkeletonTree } from "../../verify/jobs.ts"
import { withoutOurFrames } from "../../lib/text/stack.ts"
import { CheckFailure } from "../../suite/failure.ts"
import { loadProject } from "../../suite/load-project.ts"
import { defaultConfig } from "../../suite/protocol.ts"
import { makeFolder } from "../helpers/folder.ts"

/** Nothing, a promise, and other types: as source code, and as a message shows them. */
const oddValues = [
  ["undefined", "undefined"],
  ["Promise.resolve(Symbol.iterator)", "(a Promise|Symbol\\(Symbol.iterator\\))"],
  ["123n", "123n"],
  ["[[[]]]", "(\\[ \\[ \\[\\] \\] \\]|\\[ \\[\\] \\])"],
] as const

/** Each suite's way to the project. */
const subjects: readonly (() => Promise<{ readonly project: object }>)[] = [
  () => import("../../../tests/01-kv-server/project.ts"),
  () => import("../../../tests/02-traffic-light/project.ts"),
  () => import("../../../tests/03-planning/project.ts"),
  () => import("../../../tests/04-the-log/logs.ts"),
  () => import("../../../tests/05-log-replication/project.ts"),
  () => import("../../../tests/06-consensus/project.ts"),
  () => import("../../../tests/07-leader-election/project.ts"),
  () => import("../../../tests/08-testing/project.ts"),
  () => import("../../../tests/09-simulation/project.ts"),
  () => import("../../../tests/10-the-system/project.ts"),
  () => import("../../../tests/11-the-rest-of-raft/project.ts"),
]

/** The names in a contract's `Project`. */
function exportsOf({ name }: Stage): readonly string[] {
  const [, contract = ""] = skeletonOf(`projects/${name}/contract.ts`).split("export interface Project")
  return [...(contract.split("\n}")[0] ?? "").matchAll(/^ {2}(?:readonly )?(\w+)[:(<]/gm)].map(([, name = ""]) => name)
}

/** Their form is the student's choice. */
const free = ["emptyState", "initial"]

test.each(stages)("project $n: whatever an export is or returns, the message says what it must", async (stage) => {
  const { project } = (await subjects[stage.n - 1]?.()) ?? { project: {} }
  const names = exportsOf(stage).filter((name) => !free.includes(name))

  expect(names.length).toBeGreaterThan(2)

  for (const [code, shown] of oddValues) {
    const module = join(makeFolder(), "index.mjs")
    writeFileSync(module, names.map((name) => `export function ${name}() { return ${code} }`).join("\n"))

    await loadProject({
      ...defaultConfig,
      stage: stage.n,
      tree: root,
      kind: "projects",
      module,
      server: [],
      byCheck: {},
    })

    for (const name of names) {
      const use = async (): Promise<unknown> => {
        const found = Reflect.get(project, name) as new () => unknown
        return await (/^[A-Z]/.test(name) ? new found() : Reflect.apply(found, undefined, []))
      }

      const failure = await use().catch((error: unknown) => error instanceof CheckFailure && error.failure.summary)
      const came = `(returned|resolved to|is) .*(${shown}|Function|\\{\\})`
      expect(failure).toMatch(new RegExp(`^\`(new )?${name}\` ${came}.*, but (it|that) must \\w+ \\S`))
    }
  }
})

const runner = new SuiteRunner()
afterAll(() => runner.close())

/** Skeletons in which every function and method returns one odd value after another. */
const tree = makeSkeletonTree()

writeFileSync(
  join(tree, "projects/not-implemented.ts"),
  `export class NotImplemented extends Error {}
  let calls = 0
  export const notImplemented = () => [${oddValues.map(([code]) => code).join()}, null, {}, "text"][calls++ % 7]`,
)

test.each(stages)("suite $n blames such results on the project, and shows no frame of ours", async (stage) => {
  const select = <T extends { readonly expensive: boolean }>(all: readonly T[]) =>
    all.filter(({ expensive }) => !expensive)

  const checks = await runner.test(
    stage,
    { tree, reference: stages.slice(0, stage.n - 1).map(({ n }) => n) },
    { select },
  )

  const ours = checks.filter(
    ({ failure }) => failure?.kind === "harness" || /\n\s+at /.test(Object.values(failure ?? {}).join()),
  )

  expect(ours.map(({ id, failure }) => [id, failure])).toEqual([])
  expect(checks.some(({ failure }) => failure?.kind === "shape")).toBe(true)
})

test("a printed stack trace keeps only the student's frames", () => {
  const [theirs, ours] = ["projects/04-the-log/index.ts", ".workshop/suite.mjs"].map(
    (file) => `    at f (${join(root, file)}:1:2)`,
  )
  const stack = [
    "Error: here",
    theirs,
    ours,
    "    at Array.map (<anonymous>)",
    "    at run (node:vm:3:4)",
    "meet at 10:30",
  ]

  expect(withoutOurFrames(stack.join("\n"))).toBe(["Error: here", theirs, "meet at 10:30"].join("\n"))
})
