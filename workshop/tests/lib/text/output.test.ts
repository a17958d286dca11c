/** Tests the progress line, which the other tests must be able to tell from a result. */
import { afterEach, expect, test, vi } from "vitest"
import { progressLine } from "../../../lib/text/output.ts"
import { capture, recordWrites } from "../../helpers/run-here.ts"

afterEach(() => {
  vi.useRealTimers()
  vi.restoreAllMocks()
})

function workForAMinute(): void {
  vi.useFakeTimers({ toFake: ["performance"] })
  const line = progressLine()

  line.show(() => "1 test so far")
  vi.advanceTimersByTime(60_000)
  line.show(() => "2 tests so far")
}

test("without a terminal, progress appears only when work is slow, on standard error and after an ellipsis", () => {
  const out = recordWrites(process.stdout)
  const err = recordWrites(process.stderr)

  workForAMinute()

  expect({ out: out(), err: err() }).toEqual({ out: "", err: "… 2 tests so far\n" })
})

test("a test sees a slow command's errors, but not its progress", async () => {
  const { err } = await capture(() => {
    workForAMinute()
    process.stderr.write("an error\n")
    return Promise.resolve()
  })

  expect(err).toBe("an error\n")
})
