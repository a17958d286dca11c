/** Pins what the editor says about a failed download. */
import { expect, test } from "vitest"
import { describeProblem, WrongAnswer } from "../../editor/download-problems.ts"
import { screen } from "../helpers/text.ts"

test.each([
  ["is forbidden", new WrongAnswer("worker.js", 403)],
  ["gets a login page", new WrongAnswer("worker.js", 200)],
  ["is not found", new WrongAnswer("worker.js", 404)],
  ["is interrupted", new TypeError("Failed to fetch")],
])("a download that %s", (_, error) => {
  expect(screen(describeProblem(error))).toMatchSnapshot()
})
