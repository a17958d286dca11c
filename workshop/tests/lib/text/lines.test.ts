/** Tests how text is broken into lines for a terminal. */
import { expect, test } from "vitest"
import { linesOf } from "../../../lib/text/lines.ts"

test("a line breaks between words if it can, and loses its control characters", () => {
  expect(linesOf("ab cd\x1b[2J efghijkl", 5)).toEqual(["ab cd", "efghi", "jkl"])
})
