/** Tests that what we find in a student's code does not depend on how it is spelled. */
import { describe, expect, test } from "vitest"
import { importedStages } from "../../../course/imported-stages.ts"
import { electionStage, logStage } from "../../../course/stages.ts"
import { stateInModules } from "../../../test-runner/diagnosis/module-state.ts"
import { StudentCode } from "../../../test-runner/student-code/student-code.ts"
import { makeFolder } from "../../helpers/folder.ts"

const file = "projects/07-leader-election/index.ts"

const folderWith = (text: string): string => makeFolder({ [file]: text })
const codeOf = (text: string): StudentCode => new StudentCode(electionStage, folderWith(text))

/** Each example marks the line that should be found. */
const markedLine = (text: string): number => text.split("\n").findIndex((line) => line.includes("/* here */")) + 1

const featureWith = (handler: string): string => `export const election = {
  name: "election",
  handlers: {
    ${handler}
  },
}
`

describe("a handler is found", () => {
  test.each([
    "/* here */ RequestVote(node, m) {}",
    "/* here */ RequestVote(node, m){\n}",
    "/* here */ RequestVote (node, m) { // vote\n}",
    "/* here */ RequestVote(\nnode,\nm,\n) {}",
    "/* here */ RequestVote<T>(node: T): T { return node }",
    "/* here */ 'RequestVote' :\nnode => node",
    '/* here */ ["RequestVote"]: function () {}',
    "/* here */ RequestVote: ((node) => node) satisfies Handler",
    "/* here */ RequestVote: logged((node) => node)",
    "/*\n    RequestVote(node) {\n*/\n/* here */ RequestVote() {}",
  ])("as %j", (handler) => {
    const text = featureWith(handler)
    expect(codeOf(text).findPart("election.RequestVote")?.line).toBe(markedLine(text))
  })

  test.each([
    featureWith("RequestVote: vote") + "  /* here */ function vote() {}",
    featureWith("RequestVote") + "let other,\n/* here */ RequestVote = () => {}",
    "const handlers = {\n/* here */ RequestVote() {} } as const\nexport const election = {name:`election`,handlers}",
    "function make() {\n/* here */ const vote = () => {}\nreturn { name: 'election', handlers: { RequestVote: vote } } }",
  ])("where it is defined, in %j", (text) => {
    expect(codeOf(text).findPart("election.RequestVote")?.line).toBe(markedLine(text))
  })
})

test("stubs and throw statements are found in code, and not in comments or strings", () => {
  const code = codeOf(`// notImplemented("campaign", "7"), or throw
    const campaign = () => notImplemented(
      'campaign', "may throw")
    throw(new Error())`)

  expect(code.findStub("campaign")).toEqual({ file, line: 2 })
  expect([1, 2, 3, 4].filter((line) => code.isInThrowStatement({ file, line }))).toEqual([4])
})

test("only variables outside functions count as a module's state", () => {
  const lines = [
    "const seen=new Set<string>(), limit = 3",
    "function count() {\nlet local = 0\n}",
    "const fresh = (list = []) => list",
    "class Ids { public static next = 0 }",
    "  let votes = 0, terms = 0",
  ]

  const found = stateInModules(electionStage, folderWith(lines.join("\n")))
  expect(found.map(({ name }) => name)).toEqual(["votes", "terms", "seen", "next"])
})

test("an import counts in any kind of quotes and before a syntax error, but not in a comment", () => {
  const importedBy = (text: string) => importedStages(electionStage, folderWith(text))

  expect(importedBy("await import(`#04-the-log`)")).toEqual([logStage])
  expect(importedBy("import { termAt } from '../04-the-log/index.ts'\nfunction f( {")).toEqual([logStage])
  expect(importedBy('// import { termAt } from "#04-the-log"')).toEqual([])
})

test("nothing is found in a file that does not parse", () => {
  expect(codeOf("export function campaign( {").findTopLevel("campaign")).toBeUndefined()
})
