/** Tests that nothing in an upload can make it pass for a classmate's, or for the whole class's. */
import { join } from "node:path"
import AdmZip from "adm-zip"
import { expect, test } from "vitest"
import { findSubmissions } from "../../../teach/grade/collect/find-submissions.ts"
import { formatAuthors } from "../../../teach/grade/collect/source.ts"
import { makeFolder } from "../../helpers/folder.ts"
import { logFile, zip } from "./uploads.ts"

const saveArchive = (bytes: Buffer) => join(makeFolder({ "class.zip": bytes }), "class.zip")

test("a student cannot submit a platform export containing other students' work", () => {
  const metadata = "submission_1:\n  :submitters:\n  - :name: ben\n"
  const folder = makeFolder({
    "eve/submission_metadata.yml": metadata,
    [`eve/submission_1/${logFile}`]: "",
    [`ben/${logFile}`]: "",
  })

  expect(findSubmissions(folder).work.map(formatAuthors)).toEqual(["ben", "eve"])
})

test("nor can a student who is the only one in a download, or in a folder", () => {
  const metadata = "submission_1:\n  :submitters:\n  - :name: ben\n"
  const exportIn = (top: string) => ({ [`${top}/submission_metadata.yml`]: metadata, [`${top}/submission_1/a.ts`]: "" })
  const authorsIn = (path: string) =>
    findSubmissions(path, { isStudent: (name) => name === "eve" }).work.map(formatAuthors)

  expect(authorsIn(saveArchive(zip(exportIn("Eve_2_assignsubmission_file"))))).toEqual([expect.stringMatching(/^Eve/)])

  const inDoubt = [
    makeFolder(exportIn("eve")),
    makeFolder(exportIn("raft-darkhorse")),
    makeFolder({ "eve.zip": zip({ "ben_1_10_index.ts": "" }) }),
    saveArchive(zip(exportIn("eve"))),
  ]
  for (const source of inDoubt) expect(() => authorsIn(source)).toThrow("could be one student's upload")
})

test("an export is recognized even if a student's id is a word in its name", () => {
  const files = {
    "assignment_7_export/submission_metadata.yml": "submission_1:\n  :submitters:\n  - :name: ben\n",
    [`assignment_7_export/submission_1/${logFile}`]: "",
  }

  for (const source of [makeFolder(files), saveArchive(zip(files))]) {
    const { work } = findSubmissions(source, { isStudent: (name) => name.includes("export") })
    expect(work.map(formatAuthors)).toEqual(["ben"])
  }
})

test.each([
  ["ada_1_10_work.zip", "eve_2_20_x\u2028 ada@example.edu.zip"],
  ["ada_1_10_work.zip", "eve_2_20_ada\\work.zip"],
  ["ada_1_assignsubmission_file_work.zip", "eve_2_assignsubmission_file_x\u2028 ada@example.edu.zip"],
])("beside %j, the student's own part of %j does not hide whose it is", (ofAda, ofEve) => {
  const archive = new AdmZip(zip({ [ofAda]: "" }))
  archive.addFile("x", Buffer.from("")).entryName = ofEve // `addFile` would tidy the path

  const { work } = findSubmissions(saveArchive(archive.toBuffer()))
  expect(work.flatMap(({ authors }) => authors.map(({ student }) => student))).toEqual(["ada", "eve"])
})

test("a backslash makes no folder for a student who is alone in a download from Canvas, but does for Windows", () => {
  function authorsIn(...paths: readonly string[]) {
    const archive = new AdmZip()
    for (const [i, path] of paths.entries()) archive.addFile(String(i), Buffer.from("")).entryName = path
    return findSubmissions(saveArchive(archive.toBuffer())).work.flatMap(({ authors }) => authors)
  }

  expect(authorsIn("eve_2_20_ada@example.edu\\work.zip")).toMatchObject([{ student: "eve", id: "2" }])
  expect(authorsIn("week\\ada_1_10_a.zip", "week\\eve_2_20_a.zip")).toMatchObject([
    { student: "ada" },
    { student: "eve" },
  ])
})
