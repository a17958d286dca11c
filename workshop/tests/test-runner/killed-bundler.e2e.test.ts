/** A system that is short of memory may kill the bundler. In grading, the code must not get the blame. */
import { readFileSync } from "node:fs"
import { type Plugin, transform } from "esbuild"
import { expect, test, vi } from "vitest"
import { referenceSource } from "../../test-runner/compile/code-source.ts"
import { compile } from "../../test-runner/compile/compile.ts"
import { parseOutline } from "../../test-runner/compile/outline.ts"
import { retryIfKilled } from "../../test-runner/compile/node/bundler-process.ts"

const isLinux = process.platform === "linux"

function killBundler(): void {
  const children = readFileSync(`/proc/self/task/${process.pid}/children`, "utf8").trim().split(" ")
  const bundlers = children.filter((pid) => readFileSync(`/proc/${pid}/comm`, "utf8").includes("esbuild"))

  expect(bundlers).not.toEqual([])
  for (const pid of bundlers) process.kill(Number(pid), "SIGKILL")
}

test.runIf(isLinux)("a build succeeds although the bundler is killed in the middle of it", async () => {
  let builds = 0
  const killer: Plugin = {
    name: "killer",
    setup: (builder) => builder.onStart(() => (++builds === 1 ? killBundler() : undefined)),
  }

  const options = { stdin: { contents: "export const answer = 42" }, plugins: [killer], hasLimits: true }
  const { outputFiles } = await compile(referenceSource, options)
  expect(outputFiles[0]?.text).toContain("42")
})

test.runIf(isLinux)("files are not taken for unparsable because the bundler has been killed", async () => {
  await parseOutline("")
  killBundler()

  const outlines = await Promise.all(["export const a = 1", "export const b = 2"].map(parseOutline))
  expect(outlines.map((outline) => [...(outline?.exports.keys() ?? [])])).toEqual([["a"], ["b"]])
})

test.runIf(isLinux)("a request that begins while the bundler is being replaced waits for the new one", async () => {
  const request = () => transform("1")
  await request()
  killBundler()

  const failing = request()
  const first = retryIfKilled(vi.fn(request).mockReturnValueOnce(failing))
  await failing.catch(() => undefined) // `first` has now begun to replace the bundler

  const second = vi.fn(request)
  await Promise.all([first, retryIfKilled(second)])
  expect(second).toHaveBeenCalledOnce()
})
