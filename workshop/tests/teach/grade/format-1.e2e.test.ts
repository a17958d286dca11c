/**
 * Opens course folders and exams that earlier releases really wrote. Each archive in `format-1/` has the same made-up
 * class, whose project 4 was collected twice after its deadline, and an exam of two papers.
 */
import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { extract } from "tar"
import { describe, expect, test } from "vitest"
import { filesIn, readFiles, writeFiles } from "../../../lib/files.ts"
import { parseCsv } from "../../../teach/csv.ts"
import { workPassing } from "../../helpers/course-folder.ts"
import { makeFolder } from "../../helpers/folder.ts"
import { expectFailure, expectSuccess, expectUsageError } from "../../helpers/run-here.ts"

function unpack(release: string) {
  const folder = makeFolder()
  extract({ file: join(import.meta.dirname, `format-1/${release}.tar.gz`), cwd: folder, sync: true })

  const course = join(folder, "course")
  const read = (file: string): string => readFileSync(join(course, file), "utf8")
  const column = (heading: string): readonly string[] => {
    const [headings = [], ...rows] = parseCsv("grades.csv", read("out/grades.csv"))
    return rows.map((cells) => cells[headings.indexOf(heading)] ?? "")
  }
  const facts = () => readFiles([...filesIn("submissions", course), ...filesIn("results", course)], course)
  return { course, exam: join(folder, "quiz"), read, column, facts }
}

// Ben's folder was `raft-ben`, Cleo's better version came in the second collection, Dev and Eve are a team, Finn was
// two minutes late, Gus's upload is damaged, and Hana has handed in nothing.
const scores = ["10", "5", "pending", "10", "10", "9", "pending", "0"]

describe.skipIf(process.platform === "win32")("a course folder of format 1", () => {
  test.each(["6.0", "6.1", "7.0", "7.1"])(
    "from release %s keeps its scores, and lists its assumptions once",
    async (release) => {
      const { course, exam, read, column, facts } = unpack(release)
      const written = column("project 4")
      const factsBefore = facts()

      const printed = await expectFailure(
        `grade --course ${course}`,
        /Ben Li \(2\), project 4: that "raft-ben #\w+" is/,
      )
      expect(printed).toMatch(/Ada Quill \(1\), project 4: when collection/)
      expect(printed).not.toContain("Ran ")

      expect(column("project 4")).toEqual(scores)
      expect(written.filter((score, i) => score !== "pending" && score !== scores[i])).toEqual([])
      expect([...facts()]).toEqual(expect.arrayContaining([...factsBefore]))
      expect(read(".gitattributes")).toMatch(/^[^\n]*\n\* -text\s*$/)

      expect(await expectFailure(`grade --course ${course}`, "Gus Hall")).not.toContain("earlier release")
      await expectSuccess(`exam mark ${exam} ${join(exam, "key.csv")} --course ${course}`, "2 papers")
      expect(column("quiz").slice(0, 3)).toEqual(["14", "14", ""])
    },
  )

  test("needs evidence for what is collected from then on", async () => {
    const { course, column } = unpack("7.1")
    const source = makeFolder()
    writeFiles(source, [["raft-hana/index.ts", workPassing(7)]])

    await expectSuccess(`grade ${source} 4 --no-run --course ${course}`, '"raft-hana": "hana@example.edu"')
    expect(column("project 4")).toEqual(scores.with(7, "pending"))
  })
})

test.skipIf(process.platform === "win32")(
  "a course folder of a newer format is refused, and left as it is",
  async () => {
    const { course, facts } = unpack("7.1")
    writeFileSync(join(course, "format.json"), '{ "format": 3 }')
    const factsBefore = facts()

    await expectUsageError(`grade ${makeFolder({ "1/index.ts": "" })} 4 --course ${course}`, "format 3")
    expect(facts()).toEqual(factsBefore)
  },
)
