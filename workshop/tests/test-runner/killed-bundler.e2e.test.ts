/** A system that is short of memory may kill the bundler. In grading, the code must not get the blame. */
import { spawnSync } from "node:child_process"
import { readFileSync } from "node:fs"
import { setImmediate } from "node:timers/promises"
import { build, type Plugin, transform } from "esbuild"
import { afterEach, beforeAll, expect, test, vi } from "vitest"
import { referenceSource } from "../../test-runner/compile/code-source.ts"
import { compile } from "../../test-runner/compile/compile.ts"
import { parseOutline } from "../../test-runner/compile/outline.ts"
import { BundlerProcess, ordinaryBundler } from "../../test-runner/compile/node/bundler-process.ts"
import { isolateBundler } from "../../test-runner/sandbox/isolate-bundler.ts"

const isLinux = process.platform === "linux"

/** Returns an empty text if the process has exited, as one that an earlier test has killed may do at any moment. */
function readProc(pid: string, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, "utf8")
  } catch {
    return ""
  }
}

function descendantsOf(pid: string): readonly string[] {
  const children = readProc(pid, `task/${pid}/children`).match(/\d+/g) ?? []
  return children.flatMap((child) => [child, ...descendantsOf(child)])
}

/** Kills every esbuild of this process, in a sandbox or not. */
function killBundler(): void {
  const bundlers = descendantsOf(String(process.pid)).filter((pid) => readProc(pid, "comm").includes("esbuild"))

  expect(bundlers).not.toEqual([])
  spawnSync("sh", ["-c", 'kill -KILL "$@"', "sh", ...bundlers])
}

/** Replaces the processes that have been killed, so that no test depends on the one before it. */
async function startBundlers(): Promise<void> {
  await isolateBundler()
  await parseOutline("")
  for (const isSubmission of [true, false]) await compile(referenceSource, { stdin: { contents: "" }, isSubmission })
}

if (isLinux) {
  beforeAll(startBundlers)
  afterEach(startBundlers)
}

test.runIf(isLinux)("a build succeeds although the bundler is killed in the middle of it", async () => {
  let builds = 0
  const killer: Plugin = {
    name: "killer",
    setup: (builder) => builder.onStart(() => (++builds === 1 ? killBundler() : undefined)),
  }

  const options = { stdin: { contents: "export const answer = 42" }, plugins: [killer], isSubmission: true }
  const { outputFiles } = await compile(referenceSource, options)
  expect(outputFiles[0]?.text).toContain("42")
})

test.runIf(isLinux)("files are not taken for unparsable because the bundler has been killed", async () => {
  killBundler()

  const outlines = await Promise.all(["export const a = 1", "export const b = 2"].map(parseOutline))
  expect(outlines.map((outline) => [...(outline?.exports.keys() ?? [])])).toEqual([["a"], ["b"]])
})

test.runIf(isLinux)("several requests that fail together all go to the same new bundler", async () => {
  killBundler()

  const compiled = ["1", "2"].map((text) => ordinaryBundler.retryIfKilled((library) => library.transform(text)))
  expect(await Promise.all(compiled)).toMatchObject([{ code: "1;\n" }, { code: "2;\n" }])
})

test("a request that begins while the bundler is being replaced waits for the new one", async () => {
  const events: string[] = []
  let second: Promise<unknown> | undefined

  async function stop(): Promise<void> {
    second = bundler.retryIfKilled(() => Promise.resolve(events.push("second request")))
    await setImmediate() // everything that does not wait for the stop runs before this
    events.push("stopped")
  }

  const bundler = new BundlerProcess(() => Promise.resolve({ build, transform, stop }))
  const diesOnce = vi.fn(() => Promise.resolve()).mockRejectedValueOnce(new Error("The service was stopped"))
  await bundler.retryIfKilled(diesOnce)
  await second

  expect(events).toEqual(["stopped", "second request"])
})
