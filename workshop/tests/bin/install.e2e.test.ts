/**
 * Tests when `npm start` and `npm test` install the packages, with a fake npm. CI's first command does it with
 * the real one.
 */
import { spawn } from "node:child_process"
import { cpSync, existsSync, readFileSync, symlinkSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { courseRoot } from "../../lib/roots.ts"
import { runToEnd } from "../helpers/clone.ts"
import { makeFolder } from "../helpers/folder.ts"

const dependencies = { commander: "14.0.3" }
const finished = "node_modules/.package-lock.json"

/** What the fake npm does for `npm ci` and `npm view`, as JavaScript. */
interface Npm {
  readonly ci: string
  readonly view?: string
}

const workingNpm: Npm = { ci: `writeFileSync("${finished}", "{}"); console.log("added 1 package")` }
const unfinishedInstall = `mkdirSync("node_modules/commander")`

function makeClone({ ci, view = "" }: Npm, files: Readonly<Record<string, string>> = {}) {
  const folder = makeFolder({
    "package.json": JSON.stringify({ type: "module", engines: { node: ">=20.19" }, dependencies }),
    "package-lock.json": JSON.stringify({ packages: { "": { dependencies } } }),
    "calls.txt": "",
    "npm.js": `
      import { appendFileSync, mkdirSync, writeFileSync } from "node:fs"
      appendFileSync("calls.txt", process.argv[2] + " ")
      if (process.argv[2] === "ci") { ${ci} } else { ${view} }`,
    ...files,
  })
  cpSync(join(courseRoot, "workshop/bin"), join(folder, "workshop/bin"), { recursive: true })

  function run(script = "install.js", manager = "npm") {
    const env = {
      npm_execpath: join(folder, "npm.js"),
      npm_config_user_agent: `${manager}/10.0.0`,
      npm_lifecycle_event: "test",
    }
    // In a process group of its own, the fake npm can press Ctrl-C.
    return runToEnd(spawn(process.execPath, [join(folder, "workshop/bin", script)], { env, detached: true }))
  }

  const calls = (): string => readFileSync(join(folder, "calls.txt"), "utf8").trim()
  return { folder, run, calls }
}

test("says that it installs the packages, and does so once, even if several commands start together", async () => {
  const { run, calls } = makeClone(workingNpm)
  const results = [...(await Promise.all([run(), run(), run()])), await run()]

  expect(calls()).toBe("ci")
  expect(results.map(({ code, out }) => ({ code, out }))).toEqual(results.map(() => ({ code: 0, out: "" })))
  expect(results.map(({ err }) => err).join("")).toMatch(/^The packages are not installed yet.*\nadded 1 package\n$/)
})

describe("installs nothing", () => {
  test.each([
    ["over an installation that is finished", { [finished]: "{}" }],
    ["over one that may still be running", { "node_modules/commander/index.js": "" }],
    ["from a lockfile that does not fit", { "package-lock.json": JSON.stringify({ packages: { "": {} } }) }],
    ["with a Node that is too old", { "package.json": JSON.stringify({ type: "module", engines: { node: ">=99" } }) }],
  ])("%s", async (_, files) => {
    const { run, calls } = makeClone(workingNpm, files)

    expect((await run()).err).not.toContain("Installing")
    expect(calls()).toBe("")
  })

  test.each(["workshop", "nowhere"])("through a link to %s", async (target) => {
    const { folder, run, calls } = makeClone(workingNpm)
    symlinkSync(join(folder, target), join(folder, "node_modules"), "junction")

    expect(await run()).toMatchObject({ code: 0, err: "" })
    expect(calls()).toBe("")
  })

  test("for another package manager, or for npx workshop", async () => {
    const { run, calls } = makeClone(workingNpm)

    expect(await run("install.js", "pnpm")).toMatchObject({ code: 0, err: "" })
    expect((await run("workshop.js")).err).toContain("Run: npm ci")
    expect(calls()).toBe("")
  })
})

describe("says why it has failed, and leaves nothing in the way of the next try", () => {
  async function expectFailure(npm: Npm, reason: RegExp): Promise<void> {
    const { folder, run } = makeClone(npm)
    const { code, err } = await run()

    expect(code).toBe(2)
    expect(err).toMatch(reason)
    expect(err).toMatch(/run: npm test\n$/)
    expect(existsSync(join(folder, "node_modules"))).toBe(false)
  }

  test("without a network, even if npm's exit code is 0", () => {
    const view = `console.log(JSON.stringify({ error: { summary: "getaddrinfo EAI_AGAIN" } }))`
    return expectFailure({ ci: unfinishedInstall, view }, /network.*\n.*EAI_AGAIN/)
  })

  test("with a network", () => {
    const ci = `${unfinishedInstall}; console.error("ENOSPC"); process.exit(1)`
    return expectFailure({ ci, view: `console.log('"14.0.3"')` }, /ENOSPC\n[^]*npm's message above/)
  })

  test.skipIf(process.platform === "win32")("after Ctrl-C", () =>
    expectFailure({ ci: `${unfinishedInstall}; process.kill(-process.ppid, "SIGINT")` }, /interrupted/),
  )
})
