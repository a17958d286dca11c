/** Tests that the editor understands the commands in its lessons. */
import { expect, test } from "vitest"
import { parseDocument } from "../../book/markdown.ts"
import { editorPages } from "../../editor/build/course-files.ts"
import { looksLikeCommand, parseCommand } from "../../editor/commands.ts"
import { isEditable } from "../../course/editor-projects.ts"
import { withCommandName } from "../../editor/command-names.ts"

function commandsInLessons(): readonly string[] {
  const lessons = Object.entries(editorPages()).filter(([path]) => /\/(README|roll-call)\.md$/.test(path))

  return lessons.flatMap(([path, text]) => {
    const { code, fences } = parseDocument(path, text)
    const typed = fences.flatMap(({ lines }) => lines).flatMap((line) => /^\$ (.*)/.exec(line.text)?.[1] ?? [])
    return [...code.map((span) => span.text), ...typed].filter(looksLikeCommand)
  })
}

test("in the lessons, only real servers and the ticket need a terminal", () => {
  const forTerminal = commandsInLessons().filter((command) => parseCommand(command) === undefined)

  expect(forTerminal.length).toBeGreaterThan(0)
  expect(forTerminal.filter((command) => !/^npx workshop (run \d --id|cluster$|cli |hunt 7$)/.test(command))).toEqual(
    [],
  )
})

test.each([
  ["npx workshop test 4", { kind: "watch", project: 4 }],
  ["npx workshop start 5", { kind: "watch", project: 5 }],
  ["npx workshop test 6e.13 --seed 3000", { kind: "test", project: 6, only: ["6e.13"], seed: 3000, on: "mine" }],
  ["npx workshop test 6 --test 6e.13 --seed 3", { kind: "test", project: 6, only: ["6e.13"], seed: 3 }],
  ["npx workshop test 5 --on\n  reference", { kind: "test", project: 5, only: [], on: "reference" }],
  ["npx workshop search", { kind: "search", servers: undefined, seed: undefined, schedules: undefined }],
  ["npx workshop search --servers 4 --seed 7", { kind: "search", servers: 4, seed: 7, schedules: undefined }],
  ["npx workshop simulate --seconds 5 --faults none", { kind: "simulate", seconds: 5, faults: "none", seed: 1 }],
  ["npx workshop lab leader-completeness", { kind: "lab", name: "leader-completeness" }],
])("%s", (text, command) => {
  expect(parseCommand(text)).toMatchObject(command)
})

test.each([
  "npx workshop test 8",
  "npx workshop test 7j",
  "npx workshop hint 7j",
  "npx workshop start 7j",
  "npx workshop test 4a.1 --inspect",
  "npx workshop search --bug vote-twice",
  "npx workshop run docs/examples/10-count.ts",
])("%s needs a terminal, and is not run without the part that the editor lacks", (text) => {
  expect(parseCommand(text)).toBeUndefined()
})

test("an archive can replace only files that the student writes", () => {
  const writable = ["projects/04-the-log/index.ts", "projects/06-consensus/my helpers/count.ts"]
  const others = [
    "projects/03-planning/index.ts",
    "projects/03-planning/given/kernel.ts",
    "projects/04-the-log/contract.ts",
    "projects/04-the-log/._index.ts",
    "projects/04-the-log/../../workshop/index.ts",
    "projects/07-leader-election/own-server.ts",
    "projects/08-testing/index.ts",
  ]

  expect([...writable, ...others].filter(isEditable)).toEqual(writable)
})

test("the lab's advice needs no terminal in the editor", () => {
  expect(withCommandName("To see its result, run: npx workshop test 6f.4")).toBe("To see its result, run: Test 6f.4")
  expect(withCommandName("To learn more, run npx workshop search")).toBe("To learn more, run Search")
})
