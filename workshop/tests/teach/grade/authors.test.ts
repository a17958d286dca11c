/** Tests what counts as evidence of whose work an upload is, and what the instructor is asked otherwise. */
import { describe, expect, test } from "vitest"
import { aboutUnclaimed, noticesAboutAuthors } from "../../../teach/grade/out/author-questions.ts"
import { newMemberships, type Gradebook } from "../../../teach/grade/score/gradebook.ts"
import { collection, entry, gradebookOf, person, totalsOf } from "../../helpers/course.ts"

const linesAskedIn = (gradebook: Gradebook): readonly string[] =>
  aboutUnclaimed(gradebook).flatMap(({ cases }) => cases)

const aliases = (lines: readonly string[]): string => `aliases:\n  ${lines.join("\n  ")}\n`

describe("the name of a folder", () => {
  const roster = `name,id,email,login
Ada Quill,4,ada@example.edu,quill-dev
Ben Li,1,ben@example.edu,
Tom Berg,2,tom@example.edu,
Tom Okafor,3,tokafor@example.edu,
Jörg Müller,5,jm@example.edu,`

  const gradebookWith = (name: string) =>
    gradebookOf({ roster, collections: [collection("2027-01-01", [entry(name, "10")])] })

  test.each([
    ["4", "Ada Quill"],
    ["Quill-Dev", "Ada Quill"],
    ["ben", "Ben Li"],
    ["Ben_Li", "Ben Li"],
    ["Berg, Tom", "Tom Berg"],
    ["tom@example.edu", "Tom Berg"],
  ])("%s is evidence for %s", (name, student) => {
    const { rows, unclaimed } = gradebookWith(name)
    expect(rows.find(({ total }) => total.outcome.score === 10)?.student.student).toBe(student)
    expect(unclaimed).toEqual([])
  })

  test.each([
    ["raft-ben", "Ben Li"],
    ["ben@example.edu_1_handin", "Ben Li"],
    ["raft-Quill-Dev-2", "Ada Quill"],
    ["okafor", "Tom Okafor"],
    ["mullerjorg", "Jörg Müller"],
    ["tom@example.edu_1_handin", "Tom Berg"],
    ["tom", undefined],
    ["raft-tom", undefined],
    ["tom_okafor_final", undefined],
    ["ben_okafor", undefined],
    ["project-4", undefined],
    ["raft-reuben", undefined],
    ["raft-ada-ben", undefined],
    ["ben@elsewhere.org_1_handin", undefined],
    ["reuben@example.edu_1_handin", undefined],
    ["ben.marsh", undefined],
    ["Ben Marsh", undefined],
  ])("%s gives no score, and is proposed for %s", (name, student) => {
    const { rows, unclaimed } = gradebookWith(name)
    expect(rows.map(({ total }) => total.outcome.kind)).not.toContain("scored")
    expect(unclaimed.map(({ proposal }) => proposal?.student)).toEqual([student])
  })

  test("one paste confirms all proposals, also for the weeks to come", () => {
    const entries = [entry("raft-ada", "7"), entry("raft-ben", "9")]
    const first = collection("2027-01-01", entries)
    const settings = aliases(linesAskedIn(gradebookOf({ roster, collections: [first] })))

    const second = collection("2027-01-08", [entry("raft-ada", "8"), entry("raft-ben", "6")], { project: 5 })
    expect(totalsOf({ roster, settings, collections: [first, second] })).toEqual([15, 15, 0, 0, 0])
  })
})

test("a name in the form of Canvas's, with one student's login and another's id, is nobody's", () => {
  const roster = "name,id,email\nBen Li,4,bli@x\nBen Marsh,5,ben@x"
  expect(
    totalsOf({ roster, collections: [collection("2027-01-01", [entry(person("ben", "4"), "10")])] }),
  ).not.toContain(10)
})

describe.each(["Wei Li", "raft-wei", "wei_li_final"])("an answer about %s, which two students share,", (name) => {
  const roster = "name,id\nWei Li,1\nWei Li,2"
  const first = collection("2027-01-01", [entry("1", "3"), entry(name, "5")])
  const second = collection("2027-01-08", [entry(name, "10"), entry("2", "4")], { project: 5 })

  test("holds for that upload only", () => {
    const lines = linesAskedIn(gradebookOf({ roster, collections: [first] }))
    const settings = aliases(lines.map((line) => line.replace("STUDENT", "2")))

    expect(totalsOf({ roster, settings, collections: [first] })).toEqual([3, 5])
    expect(totalsOf({ roster, settings, collections: [first, second] })).toEqual(["pending", "pending"])
  })

  test("does so even if it names no upload", () => {
    const settings = `aliases: { ${name}: 2 }`
    const memberships = newMemberships(gradebookOf({ roster, settings, collections: [first] }))
    const { rows } = gradebookOf({ roster, settings, memberships, collections: [first, second] })

    expect(rows.map(({ projects }) => projects.map(({ outcome }) => outcome.score))).toEqual([
      [3, undefined],
      [5, undefined],
    ])
  })
})

describe("work stays with the student to whom it was first given", () => {
  const before = "name,id,email\nAda,1,ada@x\nBen,2,ben@x"

  function after(roster: string, author: Parameters<typeof entry>[0], settings = "") {
    const collections = [collection("2027-01-01", [entry(author, "10"), entry("Ben", "5")])]
    const memberships = newMemberships(gradebookOf({ roster: before, settings, collections }))
    return { roster, settings, memberships, collections }
  }

  test.each([
    ["addresses", "name,id,email\nAda,1,ben@x\nBen,2,ada@x"],
    ["ids", "name,id,email\nAda,2,ada@x\nBen,1,ben@x"],
  ])("if two students' %s are swapped", (_, roster) => {
    for (const author of ["Ada", "ada@x", person("Ada", "1")]) expect(totalsOf(after(roster, author))).toEqual([10, 5])
  })

  test.each([
    ["namesakes' addresses are swapped", "name,id,email\nAda,1,ben@x\nAda,2,ada@x", "Ada"],
    ["only the name and the address are left, and disagree", "name,email\nAda,ben@x\nBen,ada@x", "Ada"],
    [
      "the upload's address is now another student's",
      "name,id,email\nAda,1,ben@x\nBen,2,ada@x",
      person("Ada", "1", "ada@x"),
    ],
  ])("and is a question if %s", (_, roster, author) => {
    expect(totalsOf(after(roster, author))).not.toContain(10)
  })

  const namesake = "name,id,email\nAda,77,other@x\nBen,2,ben@x"

  test.each([
    ["her name", "Ada", ""],
    ["her name in Moodle", person("Ada", "Participant 1"), ""],
    ["an alias", "laptop", "aliases: { laptop: Ada }"],
  ])("if it came under %s, and a namesake replaces her", (_, author, settings) => {
    const course = after(namesake, author, settings)
    expect(totalsOf(course)).toEqual(["pending", 5])

    const [line = ""] = linesAskedIn(gradebookOf(course))
    expect(totalsOf({ ...course, settings: `${settings}\nignored:\n  ${line}` })).toEqual([0, 5])
    expect(totalsOf({ ...course, settings: aliases([`${line.slice("- ".length)}: 77`]) })).toEqual([10, 5])
  })

  test("if a namesake joins", () => {
    expect(totalsOf(after(`${before}\nAda,77,other@x`, "Ada"))).toEqual([10, 5, 0])
  })

  test("if the roster gives her id to somebody else, until a line moves it", () => {
    const course = after("name,id,email\nAda,2,ada@x\nBen,1,ben@x", "1")
    expect(totalsOf(course)).toEqual([10, 5])

    const lines = noticesAboutAuthors(gradebookOf(course)).flatMap(({ cases }) => cases)
    expect(totalsOf({ ...course, settings: aliases(lines) })).toEqual([0, 10])
  })
})
