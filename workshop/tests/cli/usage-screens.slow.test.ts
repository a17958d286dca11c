/** Pins how the CLI answers wrong arguments: with a short message, and not with a stack trace. */
import { expect, test } from "vitest"
import { Student } from "../helpers/student.ts"

const student = new Student()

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
  "simulate --subject nobody",
  "simulate --on theirs",
  "search --bug vote-not-saved --tools mine",
  "search --bug ticket-a",
  "search --bug vote-not-save",
  "test 8 --bug vote-not-saved",
  "search --ordered",
  "search --program x --bug vote-twice",
])("%s", async (command) => {
  const message = await student.isRefused(command)

  expect(message).toMatch(/^workshop: .*(\n.*)?$/)
  expect(message).toMatchSnapshot()
})

test("a file that cannot be written is named", async () => {
  const message = await student.isRefused("simulate --trace no/such/folder/file --subject reference")
  expect(message).toMatch(/^workshop: --trace no\/such\/folder\/file: .*$/)
})

test.each(["cluster", "search", "simulate"])("if no project has been started, %s runs nothing", async (command) => {
  expect(await student.fails(command)).toMatchSnapshot()
})
