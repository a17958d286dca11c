/** Tests submissions as exported by learning platforms and as packaged by real students. */
import { mkdirSync, symlinkSync, utimesSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import AdmZip from "adm-zip"
import { create as tar, Header } from "tar"
import { expect, test } from "vitest"
import { findSubmissions } from "../../../teach/grade/collect/find-submissions.ts"
import { formatAuthors } from "../../../teach/grade/collect/source.ts"
import { readSubmission } from "../../../teach/grade/collect/read-submission.ts"
import { onDisk } from "../../../teach/grade/collect/file-contents.ts"
import { tooLarge } from "../../../teach/grade/collect/read-limits.ts"
import { openArchive } from "../../../teach/grade/collect/unpack.ts"
import { parseStages } from "../../../course/stages.ts"
import { writeFiles } from "../../../lib/files.ts"
import { courseRoot } from "../../../lib/roots.ts"
import { makeFolder } from "../../helpers/folder.ts"
import { git as runGit } from "../../../lib/git.ts"
import { collectFrom, correctLog, zip } from "./uploads.ts"

const readProject4 = (folder: string) => readSubmission({ folder }, parseStages("4"))

/**
 * Finds submissions.
 * @returns each student with the project files they submitted
 */
const findProjects = (path: string) => {
  const { work, skipped } = findSubmissions(path)
  const projects = work.map((submission) => [
    formatAuthors(submission),
    ...readProject4(submission.folder).files.keys(),
  ])
  return { projects, skipped }
}

const saveArchive = (bytes: Buffer) => join(makeFolder({ "class.zip": bytes }), "class.zip")
const index = "projects/04-the-log/index.ts"

test("Moodle: a folder for each student, with their archives", () => {
  const deep = zip({ "final/raft/projects/04-the-log/index.ts": "", "__MACOSX/projects/04-the-log/._index.ts": "" })
  const classArchive = zip({
    "Ada Lovelace_17_assignsubmission_file_/raft.zip": deep,
    "Ben_18_assignsubmission_file_/04-the-log/index.ts": "",
    "Ben_19_assignsubmission_file_/index.ts": "",
    "Ben_19_assignsubmission_onlinetext_/text.html": "",
  })

  expect(findProjects(saveArchive(classArchive)).projects).toEqual([
    ["Ada Lovelace (Participant 17)", index],
    ["Ben (Participant 18)", index],
    ["Ben (Participant 19)", index],
  ])
})

test("Windows archives can be read; damaged files are skipped and reported", () => {
  const packed = zip({ [index]: "fine", "projects/04-the-log/log.ts": "damaged" }).toString("latin1")
  const bytes = Buffer.from(packed.replaceAll("projects/04-the-log/", "projects\\04-the-log\\"), "latin1")

  // In the directory, a file's checksum is 30 bytes before the name.
  const checksumOffset = bytes.lastIndexOf("projects\\04-the-log\\log.ts") - 30
  bytes.writeUInt32LE(1, checksumOffset)

  const { texts, unreadable } = collectFrom(makeFolder({ "work.zip": bytes }))

  expect(texts).toEqual(["fine"])
  expect(unreadable).toContain("log.ts")
})

test("comments that point to a source map are removed, since the bundler would open that file", () => {
  const { files } = readProject4(makeFolder({ [index]: "// é\n//# sourceMappingURL=/etc/passwd" }))
  expect(String(files.get(index))).toBe("// é\n//# source_map=/etc/passwd")
})

test("a provided file that differs from the course's is reported", () => {
  const given = "projects/08-testing/given/random.ts"
  const remarks = (text: string) => readProject4(makeFolder({ [given]: text })).remarks

  expect(remarks(readFileSync(join(courseRoot, given), "utf8").replaceAll("\n", "\r\n"))).toEqual([])
  expect(remarks("// old")).toEqual([expect.stringContaining("given/")])
})

test("names in Windows archives are decoded correctly", () => {
  // The names are in the code page of DOS, which the archive does not say.
  const archive = zip({ [`J0rg/${index}`]: "", [`J1rg/${index}`]: "", [`J2rg/${index}`]: "" })
  const patched = archive
    .toString("latin1")
    .replaceAll("J0rg", "J\x94rg")
    .replaceAll("J1rg", "J\x81rg")
    .replaceAll("J2rg", "J\xa2rg")

  const { projects } = findProjects(saveArchive(Buffer.from(patched, "latin1")))

  expect(projects.map(([name]) => name)).toEqual(["Jórg", "Jörg", "Jürg"])
})

test("a folder and an archive from the same student are combined", () => {
  const archive = zip({ "05-log-replication/index.ts": "" })
  const folder = makeFolder({ "ada/04-the-log/index.ts": "", "ada.zip": archive })
  const { work } = findSubmissions(folder)
  const files = work.map((submission) => [...readSubmission(submission, parseStages("4-5")).files.keys()].toSorted())

  expect(files).toEqual([[index, "projects/05-log-replication/index.ts"]])
})

test("a student with an old folder and a new archive is graded on the archive, and nobody else gets either", () => {
  const folder = makeFolder({
    [`eve/${index}`]: "old",
    "eve.zip": zip({ [index]: "new" }),
    "fay.zip": zip({ [index]: "Fay's" }),
  })
  utimesSync(join(folder, "eve", index), 0, 0)

  const { work } = findSubmissions(folder)
  const [eve, fay] = work.map((submission) => readProject4(submission.folder))

  expect(String(eve?.files.get(index))).toBe("new")
  expect(String(fay?.files.get(index))).toBe("Fay's")
  expect(fay?.remarks).toEqual([])
})

test.each([
  ...["index (1).ts", "index 2.ts", "index copy.ts", "index - Copy.ts"].map((name) => `projects/04-the-log/${name}`),
  ...["04-the-log", "projects/Copy of 04-the-log", "projects/04-the-log-v2", "projects"].map(
    (dir) => `${dir}/index.ts`,
  ),
  "index.ts",
])("a correction in %s is tried, but is in doubt", (path) => {
  const { texts, entries } = collectFrom(makeFolder({ [index]: "old", [path]: "new" }))

  expect(texts).toEqual(["old", "new"])
  expect(entries.map(({ doubt }) => doubt)).toEqual([undefined, "misplaced file"])
})

test("the course's own files are not taken for corrections", () => {
  const paths = [index, "workshop/bin/workshop.js", "workshop/game/index.ts", "solutions/04-the-log/index.ts"]
  const folder = makeFolder(Object.fromEntries(paths.map((path) => [path, path])))
  expect(collectFrom(folder)).toMatchObject({ texts: [index], remarks: [] })
})

test("projects in several archives and folders are combined; the newest version comes first", () => {
  const archive = (path: string, text: string, year: number): Buffer => {
    const packed = new AdmZip()
    packed.addFile(path, Buffer.from(text)).header.time = new Date(year, 0)
    return packed.toBuffer()
  }

  const folder = makeFolder({
    "monday/03-planning/index.ts": "",
    "tuesday/03-planning/README.md": "",
    "raft-v1.zip": archive("04-the-log/index.ts", "new", 2026),
    "raft-v2.zip": archive("04-the-log/index.ts", "old", 2025),
    "five.zip": archive("05-log-replication/log.mts", "", 2026),
  })

  // Otherwise, it could be the newer file on a slow machine.
  utimesSync(join(folder, "tuesday/03-planning/README.md"), 0, 0)
  const { files } = readProject4(folder)

  expect([...files.keys()].toSorted()).toEqual([
    "projects/03-planning/index.ts",
    "projects/04-the-log/index.ts",
    "projects/05-log-replication/log.mts",
  ])
  expect(collectFrom(folder).texts).toEqual(["new", "old"])
})

test("files next to the project folders come from the version being graded", () => {
  const folder = makeFolder({
    "raft/projects/04-the-log/index.ts": "",
    "raft/projects/shared.ts": "new",
    "raft/yesterday/projects/04-the-log/index.ts": "",
    "raft/yesterday/projects/shared.ts": "old",
  })

  expect(String(readProject4(folder).files.get("projects/shared.ts"))).toBe("new")
})

test("the newest version is used even if it is nested more deeply", () => {
  const folder = makeFolder({ [`v1/${index}`]: "old", [`v2/raft/${index}`]: "new" })
  utimesSync(join(folder, "v1", index), 0, 0)

  expect(String(readProject4(folder).files.get(index))).toBe("new")
})

test("thousands of other files do not displace the project being graded", () => {
  const data = Array.from({ length: 2_100 }, (_, i) => [`projects/01-kv-server/${i}.json`, ""] as const)
  const { texts, remarks } = collectFrom(makeFolder({ ...Object.fromEntries(data), [index]: "fine" }))

  expect(texts).toEqual(["fine"])
  expect(remarks).toHaveLength(21)
  expect(remarks.at(-1)).toMatch(/\b81\b/)
})

test.skipIf(process.platform !== "linux")(
  "no submission is lost because of a symlink loop, Latin-1 names or online text",
  () => {
    const all = makeFolder({
      [`Al_1_assignsubmission_file/${index}`]: "",
      "Al_1_assignsubmission_onlinetext/a.html": "",
    })

    symlinkSync("self", join(all, "self"))
    const folder = Buffer.concat([Buffer.from(all), Buffer.from("/Müller/Übung/04-the-log/", "latin1")])
    mkdirSync(folder, { recursive: true })
    writeFileSync(Buffer.concat([folder, Buffer.from("index.ts")]), "")

    const { projects, skipped } = findProjects(all)

    expect(projects).toEqual([
      ["Al (Participant 1)", index],
      ["Müller", index],
    ])
    expect(skipped).toEqual(["self"])
  },
)

test("Canvas: all students' files in one folder", () => {
  const classArchive = zip({
    "lovelaceada_LATE_17_230_raft-2.zip": zip({ [index]: "" }),
    "stokesben_18_231_index-1.ts": "",
    "stokesben_18_232_notes.pdf": "",
    "readme.txt": "",
  })

  expect(findProjects(saveArchive(classArchive))).toEqual({
    projects: [
      ["lovelaceada (17)", index],
      ["stokesben (18)", index],
    ],
    skipped: ["readme.txt"],
  })
})

test("Gradescope: numbered folders, and a file with the students' names", () => {
  const classArchive = zip({
    "assignment_1_export/submission_metadata.yml": "submission_7:\n  :submitters:\n  - :name: Ada Lovelace\n",
    [`assignment_1_export/submission_7/${index}`]: "",
  })

  expect(findProjects(saveArchive(classArchive)).projects).toEqual([["Ada Lovelace", index]])
})

test("an instructor's own folder: links and Unix archives; other files are reported, with control characters escaped", () => {
  const ada = makeFolder({ [index]: "new", "old/projects/04-the-log/index.ts": "old" })
  const all = makeFolder({ "notes.txt": "", "\u001b[2Jeve/report.pdf": "", "broken.zip": "no archive" })
  symlinkSync(ada, join(all, "ada"))
  tar({ file: join(all, "ben.tar.gz"), cwd: ada, gzip: true, sync: true }, ["projects"])

  expect(findProjects(all)).toEqual({
    projects: [["\\u001b[2Jeve"], ["ada", index], ["ben", index], ["broken"]],
    skipped: ["notes.txt"],
  })

  expect(findSubmissions(all).work.map(({ folder }) => collectFrom(folder).unreadable)).toEqual([
    expect.stringContaining("report.pdf"),
    undefined,
    undefined,
    expect.stringContaining("broken.zip"),
  ])
})

test("an archive that claims to be huge is not unpacked", () => {
  const header = new Header({ path: index, type: "File", mode: 0o644, size: 2 ** 31 })
  header.encode()
  const { unreadable } = collectFrom(makeFolder({ "work.tar": header.block ?? "" }))

  expect(unreadable).toContain(tooLarge)
})

test("the total size of all archives is limited", () => {
  const folder = makeFolder({ [index]: "const two = 2" })
  const file = join(folder, "work.tar")
  tar({ file, cwd: folder, sync: true }, ["projects"])
  const maxBytes = 2 ** 30
  const unpacked = { entries: 0, bytes: maxBytes - 20 } // leaves room to unpack the file once

  expect(openArchive(onDisk(file), () => true, unpacked)).toHaveLength(1)
  expect(() => openArchive(onDisk(file), () => true, unpacked)).toThrow(tooLarge)
})

test.each([
  [{ "week-3/ada/index.ts": "", "week-3/ben.zip": "" }, ["ada", "ben"]],
  [{ "ada.zip.part": zip({}), "ben.ts.txt": correctLog(), "grades.xlsx": zip({}) }, ["ada", "ben"]],
  [{ "ada.zip": "", "ben.zip": "", "project_4_2027_final.zip": "" }, ["ada", "ben", "project_4_2027_final"]],
])("the authors in archive %# are found by more than the form of a name", (files, authors) => {
  expect(findSubmissions(saveArchive(zip(files))).work.map(formatAuthors)).toEqual(authors)
})

test("links inside a submission are not followed", () => {
  const folder = makeFolder({ "projects/README.md": "" })
  symlinkSync(join(courseRoot, "solutions/04-the-log"), join(folder, "projects/04-the-log"))
  expect(readProject4(folder)).toMatchObject({
    files: new Map(),
    remarks: [expect.stringContaining("projects/04-the-log")],
  })

  const top = makeFolder()
  symlinkSync(join(courseRoot, "solutions"), join(top, "projects"))
  expect(collectFrom(top).texts).toEqual([])
  expect(collectFrom(top).unreadable).toContain("projects")
})

test("the commit is reported, even in a worktree; a .git that is invalid or somebody else's is ignored", () => {
  const folder = makeFolder({ "projects/README.md": "" })
  runGit(folder, ["init"])
  runGit(folder, ["commit", "--allow-empty", "-m", "x"])
  runGit(folder, ["worktree", "add", "--detach", "tree"])
  mkdirSync(join(folder, "tree/projects"))
  const commit = runGit(folder, ["rev-parse", "HEAD"])

  expect(readProject4(folder).commit).toEqual(commit)
  expect(readProject4(join(folder, "tree")).commit).toEqual(commit)
  for (const text of ["gitdir: /etc/.git/worktrees/x", "what?", `gitdir: ${folder}/.git/worktrees/tree`]) {
    expect(readProject4(makeFolder({ "projects/README.md": "", ".git": text })).commit).toBeNull()
  }

  const linked = makeFolder({ "projects/README.md": "" })
  symlinkSync(join(folder, ".git"), join(linked, ".git"))
  expect(readProject4(linked).commit).toBeNull()

  // What precedes a project's name is taken for the repository's folder.
  const withLinkedPrefix = makeFolder({ "my-04-the-log/index.ts": "" })
  symlinkSync(folder, join(withLinkedPrefix, "my-"))
  expect(readProject4(withLinkedPrefix).commit).toBeNull()

  writeFiles(folder, [["eve/..04-the-log/index.ts", ""]])
  expect(readProject4(join(folder, "eve")).commit).toBeNull()
})

test("the students that Canvas marks as late are in doubt", () => {
  const folder = makeFolder({ "al_LATE_1_5_index.ts": "", "al_LATE_1_6_log.ts": "", "bo_2_7_index.ts": "" })
  expect(findSubmissions(folder).work.map(({ doubt }) => doubt)).toEqual(["marked late", undefined])
})

test("no name that a student gives a file reaches a classmate's folder, or stops the collection", () => {
  const zip = new AdmZip()
  zip.addFile("Ada_1_assignsubmission_file/index.ts", Buffer.from("by Ada"))
  zip.addFile(`Mal_2_assignsubmission_file/${"ä".repeat(130)}`, Buffer.from(""))
  zip.addFile("Mal_2_assignsubmission_file_", Buffer.from(""))
  zip.addFile("Mal_2_assignsubmission_file/x", Buffer.from("by Mal")).entryName =
    "Mal_2_assignsubmission_file/..\\Ada_1_assignsubmission_file\\index.ts"

  const [ada] = findSubmissions(join(makeFolder({ "class.zip": zip.toBuffer() }), "class.zip")).work
  expect([...readProject4(ada?.folder ?? "").files.values()].map(String)).toEqual(["by Ada"])
})
