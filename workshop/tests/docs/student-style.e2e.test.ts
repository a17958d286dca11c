/** `npm run typecheck` and `npm run lint` accept a student's own style, and still report real mistakes. */
import { spawn } from "node:child_process"
import { expect, test } from "vitest"
import { Clone, runToEnd } from "../helpers/clone.ts"

const clone = new Clone()
const index = "projects/04-the-log/index.ts"
const helpers = "projects/04-the-log/helpers.ts"

const inOwnStyle = `
import { Log } from "./contract.ts"
export enum Kind { Old, New }
export type Pair = { first: any; rest: Array<number> }
export class Reader {
  constructor(private log: Log) {}
  last(unused: number) {
    let entries = this.log.entries
    if (entries.length > 0) return entries[0].term + entries.at(-1)!.term
  }
}
`

const run = (program: string, ...args: readonly string[]) =>
  runToEnd(spawn(process.execPath, [`node_modules/${program}`, ...args], { cwd: clone.path }))
const compile = (...args: readonly string[]) => run("typescript-7/bin/tsc", "--pretty", "false", ...args)

test("a student's files get only the errors that are real", async () => {
  const mistakes = 'export const size: number = "big"\nexport const isBroken = size === NaN'
  clone.write(helpers, inOwnStyle)
  clone.write(index, `export * from "./helpers.ts"\n${clone.read(index)}\n${mistakes}`)

  const types = await compile("-p", "projects")
  expect(types.out).toMatch(/^projects\/04-the-log\/index\.ts.*'string' is not assignable/)
  expect(types.out).not.toContain("helpers.ts")

  const lint = await run("eslint/bin/eslint.js", index, helpers)
  expect(lint.out).toMatch(/use-isnan\s+✖ 1 problem/)
})

test.each(["tsconfig.json", "workshop/web/page"])(
  "%s, which has our options, reads no student's file",
  async (config) => {
    const { out } = await compile("-p", config, "--listFilesOnly")

    const inProjects = out.split(/\r?\n/).filter((path) => /\/projects\/\d\d-/.test(path))
    expect(inProjects).not.toEqual([])
    expect(inProjects.filter((path) => !/\/given\/|\/contract\.ts$/.test(path))).toEqual([])
  },
)
