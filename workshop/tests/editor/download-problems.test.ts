/** Tests what the editor says about a failed download. */
import { expect, test } from "vitest"
import { describeProblem, WrongAnswer } from "../../editor/download-problems.ts"

test.each([
  ["worker.js got HTTP status 403", new WrongAnswer("worker.js", 403)],
  ["worker.js got a web page", new WrongAnswer("worker.js", 200)],
  ["has no worker.js", new WrongAnswer("worker.js", 404)],
  ["interrupted", new TypeError("Failed to fetch")],
])("it says “%s”", (text, error) => {
  expect(describeProblem(error)).toContain(text)
})
