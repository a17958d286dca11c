/** Pins what `workshop kit` tells an instructor, and what `workshop update` then tells a student. */
import { describe, expect, test } from "vitest"
import { formatUpdate } from "../../../cli/commands/learn/update.ts"
import { parseStages } from "../../../course/stages.ts"
import { formatKitUpdate, formatNewKit, formatOutOfDate, formatRelease } from "../../../teach/commands/kit-messages.ts"
import { screen } from "../../helpers/text.ts"

const folder = "raft-course"
const commit = "0123456789abcdef"

const changesTo = (...paths: readonly string[]) => new Map(paths.map((path) => [path, undefined]))

describe("kit", () => {
  test("has made a kit with everything sealed", () => {
    const contents = { suites: true, references: true, released: [], repositoryUrl: undefined }
    expect(screen(formatNewKit(folder, contents, { size: 500, problem: undefined }))).toMatchSnapshot()
  })

  test("has made a kit with only two released solutions, and git has failed", () => {
    const contents = { suites: false, references: false, released: parseStages("1-2"), repositoryUrl: undefined }
    expect(screen(formatNewKit(folder, contents, { size: 500, problem: "no user's name" }))).toMatchSnapshot()
  })

  test("has released one of two solutions, into a kit that is out of date", () => {
    const lines = [...formatRelease(folder, parseStages("3-4"), parseStages("4")), ...formatOutOfDate(folder)]
    expect(screen(lines)).toMatchSnapshot()
  })

  test("has updated a page, and kept a file of the instructor's", () => {
    const update = { changes: changesTo("docs/learn/README.md"), kept: ["README.md"], missingPackages: [], commit }
    expect(screen(formatKitUpdate(folder, false, update))).toMatchSnapshot()
  })

  test("has found nothing to update", () => {
    expect(
      screen(formatKitUpdate(folder, true, { changes: changesTo(), kept: [], missingPackages: [], commit })),
    ).toMatchSnapshot()
  })
})

describe("update", () => {
  const nothingNew: Parameters<typeof formatUpdate>[0] = {
    changes: changesTo(),
    kept: [],
    keptWork: [],
    missingPackages: [],
    modifiedOnMain: [],
    address: "https://example.org/raft-course.git",
    isAddressGuessed: false,
    course: commit,
    released: [],
  }

  test.each<[string, Partial<typeof nothingNew>]>([
    ["has found nothing new in what may be the student's own copy", { isAddressGuessed: true }],
    [
      "has brought a solution and new packages",
      { changes: changesTo("package-lock.json"), released: parseStages("4") },
    ],
    ["could apply no correction", { kept: ["README.md"], keptWork: ["projects/04-the-log/index.ts"] }],
    [
      "has kept a student's package.json and editor settings",
      { kept: [".vscode/settings.json", "package.json"], missingPackages: ["dequal@2.0.3", "tar@7.0.0"] },
    ],
    ["has found a classmate's work on main", { modifiedOnMain: ["projects/04-the-log/index.ts"] }],
  ])("%s", (_, result) => {
    expect(screen(formatUpdate({ ...nothingNew, ...result }))).toMatchSnapshot()
  })
})
