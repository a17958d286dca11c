/** Tests that the CLI answers wrong arguments with a short message, and not with a stack trace. */
import { expect, test } from "vitest"
import { runInProcess } from "../helpers/run-here.ts"

test.each([
  "tset",
  "blame",
  "test 12",
  "test 4 --subject docs",
  "test 4 --on theirs",
  "test 4 --json - --test 4",
  "test 4 --watch --json -",
  "test 4 --on mine --on reference",
  "test 4 --test 4a --test 5a",
  "test 4z.1",
  "test 4 --inspect --watch",
  "run 11 --subject theirs",
  "test 7 --seed x",
  "light --port many",
  "light --controller nowhere",
  "start 4 --language cobol",
  "start 3 --language go",
  "search --bug nonsense",
  "search --bug commit-max --subject mine",
  "search --subject n1=mine,2=x",
  "simulate --faults earthquake=3",
  "simulate --faults nemesis --seconds 5",
  "exhaust --servers 9",
  "hunt D",
  "lab --subject mien",
  "simulate --trace /no/such/folder/file --subject reference",
])("incorrect usage prints one line and exits with code 2: %s", async (words) => {
  const { code, err, out } = await runInProcess(...words.split(" "))

  expect(code).toBe(2)
  expect(out).toBe("")
  expect(err).toMatch(/^workshop: .*\n(.*\n)?$/)
})
