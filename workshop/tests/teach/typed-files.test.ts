/** Tests that a roster, an answer sheet and a time are read as they were meant, or refused with the cause. */
import { join } from "node:path"
import iconv from "iconv-lite"
import { describe, expect, test } from "vitest"
import { readEntries } from "../../teach/exam/answer-files.ts"
import { parseTime } from "../../teach/grade/settings/times.ts"
import { parseClassList, readKeptWorksheet } from "../../teach/people/class-list.ts"
import { formatPerson } from "../../teach/people/person.ts"
import { decodeFile } from "../../teach/text-files.ts"
import { person } from "../helpers/course.ts"
import { makeFolder } from "../helpers/folder.ts"

const save = (content: string | Buffer): string => join(makeFolder({ "a.csv": content }), "a.csv")

describe("text", () => {
  const names = ["Zoë Roy", "Siobhán O’Brien", "Šárka Žáková", "Niccolò Calà", "Anna Weiß"]

  test.each(["utf8", "utf16le", "utf16be", "windows-1252"])("in %s comes out right, however short", (encoding) => {
    for (const name of names) expect(decodeFile(save(iconv.encode(name, encoding, { addBOM: true }))).text).toBe(name)
  })

  test("in UTF-8 needs no byte order mark, and raises no doubt", () => {
    expect(decodeFile(save("王伟\r\nZoë\r"))).toEqual({ text: "王伟\nZoë\n", doubt: undefined })
  })

  test("in a code page comes with the words to check", () => {
    const { doubt } = decodeFile(save(iconv.encode("name;id\nИван;1\nAda;2", "windows-1251")))
    expect(doubt).toMatch(/Windows-1252\. Check "Èâàí"\. .*UTF-8/)
  })
})

describe("a roster", () => {
  const read = (text: string) => parseClassList("roster.csv", text).rows.map(({ person }) => formatPerson(person))
  const ada = "Ada Roth,1,ada@x"
  const ben = "Ben Lund,2,ben@x"

  test.each([
    ["a title", `Class list,,\n,,\nNAME,ID,EMAIL\n${ada}\n${ben}`],
    ["a title with another delimiter", "Raft, autumn term\nname;id;email\nAda Roth;1;a@x\nBen Lund;2;b@x"],
    ["details of the export", `sep=,\n# Exported today\nTeacher:,t@x,\nname,id,email\n${ada}\n${ben}`],
    ["names for groups of columns", `Student,,Contact\nFull_Name,Student ID:,E-Mail\n${ada}\n${ben}`],
    ["numbered rows", `#,name,id,email\n1,${ada}\n2,${ben}`],
    ["last names under Name", "Name;Given name(s);Student no.\nRoth;Ada;1\nLund;Ben;2"],
    ["first names under Name", "Name\tSurname\tID\nAda\tRoth\t1\nBen\tLund\t2"],
    ["whole names beside first names", "Name,First name,ID\nAda Roth,Ada,1\nBen Lund,Benny,2"],
    [
      "sections and totals",
      `name,id,email\nGroup 1,,\n${ada}\nSection B,,\nname,id,email\n${ben}\nTotal: 2,,\nTotal,3,`,
    ],
    ["a section in the column of ids", "id,name\nLab A,\n1,Ada Roth\n2,Ben Lund\n2,Total of lab A\n2 students,"],
    ["a comment, and a # in a note", `name,id,notes\n# Cy Ott,3,\nAda Roth,1,"ticket\n#4471"\nBen Lund,2,`],
    ["spaces, formulas and dashes", 'name, id, email, x\nAda\u00a0Roth, ="1", -, "a, b"\nBen  Lund, 2, -,'],
    [
      "Canvas's own rows",
      'Student,ID,A (1)\n,,Manual Posting\n Points Possible,,5\nAda Roth,1,\nBen Lund,2,\n"Student, Test",9,',
    ],
  ])("may have %s", (_, text) => {
    expect(read(text)).toEqual(["Ada Roth (1)", "Ben Lund (2)"])
  })

  test.each([
    ['Class list\nLovelace, Ada\n"Li, Wei"\nTeam 3\nTotal: 3', ["Lovelace, Ada", "Li, Wei", "Team 3"]],
    ["name\nLovelace, Ada\nZoë", ["Lovelace, Ada", "Zoë"]],
    ["name,id,email\nGroup 1,,\nada,,", ["Group 1", "ada"]],
    [`name,id,email\n${ada}\n${ben}\nCy de Wit,,`, ["Ada Roth (1)", "Ben Lund (2)", "Cy de Wit"]],
  ])("may have students with only a name: %j", (text, students) => {
    expect(read(text)).toEqual(students)
  })

  test("names the students whose rows could be the titles of sections", () => {
    const { rows, doubtful } = parseClassList("roster.csv", `name,id,email\nTuesday Morning,,\n${ada}\nCy,,\n${ben}`)

    expect(rows).toHaveLength(4)
    expect(doubtful.map(formatPerson)).toEqual(["Tuesday Morning", "Cy"])
  })

  test("that was kept is read even if it would be refused today", () => {
    const kept = save("Identifier,Full name,Email address,Last modified (submission)\nParticipant 1,Ada,ada,-,more")
    expect(readKeptWorksheet(kept)?.rows).toMatchObject([{ person: { id: "Participant 1" } }])
  })

  test.each([
    ["name,id\nAda Roth,2.02701E+11", /row 2 .*2\.02701E\+11.*rounded/],
    ["name;id\nAda Roth;2,02701E+11", /row 2 .*rounded/],
    [`name,id,email\n${ada}\n#N/A,2,ben@x`, /row 3 .*error #N\/A/],
    [`${ada}\nname,id,email\n${ben}`, /row 1 .*above the headings in row 2/],
    [`name,id,email\n${ada}\n\nid,name,email\n2,Ben Lund,ben@x`, /row 4 .*headings differ/],
    [`name,id,email\n${ada}\nGruppe B,,\n${ben}`, /row 3 .*only one cell/],
    [`name,id,email\nRoth, Ada,1,ada@x`, /row 2 .*more cells than headings/],
    [`name,id,email\nRoth, Ada,1\n${ben}`, /row 2 .*expected an email address/],
    [`name,id,email\n"${ada}\nBen Lund",2,ben@x`, /row 2 .*quotation mark/],
    ["Name;Vorname;ID\nRoth;Ada Marie;1\nvon Lund;Ben;2", /first names.*"Name" and "Vorname"/],
    ["Raft 2027\n\nAda Roth\nBen Lund", /row 1 .*title/],
  ])("is refused with the cause: %j", (text, cause) => {
    expect(() => read(text)).toThrow(cause)
  })
})

describe("an answer sheet", () => {
  const questions = [{ kind: "explain", explanation: "any" }] as const
  const exam = { title: "", seed: "", papers: [{ ...person("Ada Roth"), code: "BCDFG", questions }] } as const
  const read = (text: string) => readEntries([save(text)], exam)

  test("may have a title, names in two columns, sections and a total", () => {
    const heading = "First name;Last name;1 points"
    const entries = read(`Midterm, 2027\n\n${heading}\nAda;Roth;2\nSection B;;\n${heading}\nBen;Lund;3\nTotal;;5`)

    expect(entries).toMatchObject([
      { identifiers: ["Ada Roth"], answers: { "1 points": "2" } },
      { identifiers: ["Ben Lund"], answers: { "1 points": "3" } },
    ])
    expect(entries[1]?.location).toMatch(/row 7$/)
  })

  test("with a rounded id is refused", () => {
    expect(() => read("id,1 points\n2.02701E+11,2")).toThrow(/row 2 .*rounded/)
  })
})

test.each([
  ["2027-02-05 9:00", "2027-02-05T09:00Z"],
  ["2027-02-05 11:59 PM", "2027-02-05T23:59Z"],
  ["2027-2-5 5pm", "2027-02-05T17:00Z"],
  ["2027/02/05, 12:30\u202fa.m.", "2027-02-05T00:30Z"],
  ["2027-02-05 12:00:30 PM", "2027-02-05T12:00:30Z"],
  ["2027-02-05 9:00 +0100", "2027-02-05T08:00Z"],
])("the time %s is %s", (text, instant) => {
  expect(parseTime(text, "UTC")).toBe(Date.parse(instant))
})

test.each(["2027-02-05", "2027-02-05 9", "2027-02-05 13:00 PM", "2027-02-30 9:00", "05/02/2027 9:00"])(
  "%s is not a time",
  (text) => {
    expect(parseTime(text, "UTC")).toBeUndefined()
  },
)
