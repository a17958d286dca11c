/** Pins what `grade` says about a setting, a roster, a folder or an upload that it cannot use. */
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { readSkeletons } from "../../../course/skeletons.ts"
import { readIdentity } from "../../../teach/grade/autograder/classroom50.ts"
import { findSubmissions } from "../../../teach/grade/collect/find-submissions.ts"
import { isCourse } from "../../../teach/grade/settings/course-folder.ts"
import { openPrivate } from "../../../teach/grade/settings/private.ts"
import { parseSettings } from "../../../teach/grade/settings/settings.ts"
import { collection, entry, gradebookOf } from "../../helpers/course.ts"
import { makeFolder } from "../../helpers/folder.ts"
import { screen } from "../../helpers/text.ts"
import { refusalOf } from "../../helpers/refusal.ts"
import { collectFrom, logFile, zip } from "./uploads.ts"

const due = "projects:\n  4: { due: 2026-10-31 23:59 }\n"
const score = "  - { student: ada, project: 4, score: 8 of 10, reason: x }\n"

// Line 1 has the time zone: see `gradebookOf`.
test.each([
  ["that is set twice", "seeds: 1\nseeds: 2", 3],
  ["that does not exist", "seeds: 1\nbonus: 5", 3],
  ["that its section does not have", "late:\n  maxPercent: 50\n  grace: 15", 4],
  ["with a percentage above 100", "late:\n  maxPercent: 150", 3],
  ["for an unknown project", "projects:\n  4: {}\n  12: {}", 4],
  ["with a date but no time", "projects:\n  4:\n    due: 2026-10-31", 4],
  ["with a time that the clocks show twice", "projects:\n  4:\n    due: 2026-11-01 01:30", 4],
  ["that closes a project before it is due", "projects:\n  4: { due: 2026-11-09 12:00, closes: 2026-11-08 12:00 }", 3],
  ["that extends by nothing", `${due}extensions:\n  - { student: ada }`, 5],
  ["that extends a project without a deadline", `${due}extensions:\n  - { student: ada, projects: [6], days: 1 }`, 5],
  ["that extends to an earlier date", `${due}extensions:\n  - { student: ada, until: 2026-10-01 12:00 }`, 5],
  ["for an unknown student", `${due}extensions:\n  - days: 1\n    student: cy`, 6],
  ["for a name that two students have", `${due}extensions:\n  - { student: Bo, days: 1 }`, 5],
  ["with a score but no scale", `scores:\n${score.replace("8 of 10", "8")}`, 3],
  ["with more than the full score", `scores:\n${score.replace("8 of", "80 of")}`, 3],
  ["that scores a project which was not collected", `scores:\n${score.replace("4", "5")}`, 3],
  ["with a second score for the same work", `scores:\n${score}${score.replace("ada", "1")}`, 4],
  ["that voids an unknown collection", "void:\n  - { collection: 4-abc, reason: x }", 3],
  ["that voids a classmate's submission", "void:\n  - { submission: 8, student: 2, reason: x }", 3],
  ["that trusts an unknown submission", "trusted:\n  - 8\n  - ada", 4],
  ["with an alias for an unknown student", "aliases:\n  laptop: cy", 3],
  ["with a time after the collection", `${due}times: [{ submission: 8, student: ada, time: 2027-11-01 12:00 }]`, 4],
])("a setting %s", async (_, settings, line) => {
  const roster = "name,id\nada,1\nBo,2\nBo,3"
  const collections = [collection("2026-10-01", [entry("ada", "8")])]
  const message = await refusalOf(() => gradebookOf({ settings, roster, collections }))

  expect(message).toContain(`course.yaml:${line}: `)
  expect(message).toMatchSnapshot()
})

test.each([
  ["missing", ""],
  ["unknown", "\ntimeZone: Berlin"],
])("a time zone that is %s", async (_, text) => {
  expect(await refusalOf(() => parseSettings("a.yaml", text))).toMatchSnapshot()
})

test.each([
  ["from a German Moodle", "ID,Vollständiger Name,E-Mail-Adresse,Status\nTeilnehmer/in1,Ada Quill,ada@x,Abgegeben"],
  ["from a French Moodle", "Identifiant,Nom complet,Adresse de courriel\nParticipant1,Ada Quill,ada@x"],
  ["with an unknown heading above the addresses", "Name;E-Mail-Adresse\nAda Quill;ada@x"],
  ["with only unknown headings", "Vorname,Nachname\nAda,Quill"],
  ["with columns but no headings", "ada,17,ada@x.edu"],
  ["that begins with an id and has no headings", "17,ada"],
  ["with a name twice", "ada\nada"],
  ["without students", "name,id\n"],
  ["that is a spreadsheet", "PK\u0003\u0004\0"],
])("a roster %s", async (_, roster) => {
  expect(await refusalOf(() => gradebookOf({ roster }))).toMatchSnapshot()
})

describe("a course folder", () => {
  test("in a kit", async () => {
    expect(await refusalOf(() => isCourse(makeFolder({ "kit.json": "" })))).toMatchSnapshot()
  })

  test.each([
    ["a test that would be ignored", { "tests/4-the-log/a.test.ts": "" }],
    ["a test that names the roster", { "tests/04-the-log/a.test.ts": '"../../roster.csv"', "roster.csv": "ada" }],
    ["a planted bug without a heading", { "bugs/06-consensus.diff": "-what is left out" }],
    ["a planted bug that is no diff", { "bugs/06-consensus.diff": "own [1] x\n?" }],
    ["a planted bug whose id is taken", { "bugs/06-consensus.diff": "commit-old-term [1] x\n-a\n+b" }],
  ])("with %s", async (_, files) => {
    expect(await refusalOf(() => openPrivate(makeFolder(files)))).toMatchSnapshot()
  })
})

test.each([
  ["one student's repository", { [logFile]: "" }, "."],
  ["one student's projects", { [logFile]: "" }, "projects"],
  ["a damaged export from Gradescope", { "submission_metadata.yml": "submission_1: 7" }, "."],
])("a source that is %s", async (_, files, path) => {
  expect(await refusalOf(() => findSubmissions(join(makeFolder(files), path)))).toMatchSnapshot()
})

test("an autograder that does not run in Classroom 50", async () => {
  expect(await refusalOf(() => readIdentity({}))).toMatchSnapshot()
})

// We can see no work in these, which is not the same as seeing that there is none.
test.each([
  ["an empty file", { "index.ts": "" }],
  ["a file in UTF-16", { "index.ts": Buffer.from("export {}", "utf16le") }],
  ["a very deep archive", { "deep.zip": zip({ ["a/".repeat(200) + logFile]: "" }) }],
  ["a missing helper", { "index.ts": 'import {\n  a, // first\n} from "./helper.ts"' }],
  ["only a repository", { ".git/HEAD": "" }],
  ["only a report", { "report.pdf": "" }],
  ["a patch beside the skeleton", { ...readSkeletons("projects/04-the-log"), "work.patch": "+ code" }],
])("an upload with %s", (_, files) => {
  const { unreadable = expect.fail("the upload counts as read") } = collectFrom(makeFolder(files))
  expect(screen(unreadable)).toMatchSnapshot()
})
