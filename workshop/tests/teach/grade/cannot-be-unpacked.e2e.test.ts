/** Tests that an upload which cannot be unpacked is reported under its student's name, and holds up nobody else. */
import { appendFileSync, truncateSync } from "node:fs"
import { join } from "node:path"
import { gzipSync } from "node:zlib"
import AdmZip from "adm-zip"
import { Header, Pax } from "tar"
import { expect, test } from "vitest"
import { findSubmissions } from "../../../teach/grade/collect/find-submissions.ts"
import { formatAuthors } from "../../../teach/grade/collect/source.ts"
import { inMemory } from "../../../teach/grade/collect/file-contents.ts"
import { maxBytes, tooLarge } from "../../../teach/grade/collect/read-limits.ts"
import { openArchive } from "../../../teach/grade/collect/unpack.ts"
import { openUpload } from "../../../teach/grade/collect/upload-contents.ts"
import { listUpload, maxFiles, maxKeptBytes } from "../../../teach/grade/collect/upload.ts"
import { CourseFolder } from "../../helpers/course-folder.ts"
import { makeFolder } from "../../helpers/folder.ts"
import { runInProcess } from "../../helpers/run-here.ts"
import { collectFrom, correctLog, logFile, zip } from "./uploads.ts"

function emptyTarEntry(path: string): Buffer {
  const header = new Header({ path, type: "File", mode: 0o644, size: 0 })
  header.encode()
  return header.block ?? Buffer.alloc(0)
}

test.each([
  ["too deep", "a/".repeat(101) + "x"],
  ["too long", `${"a".repeat(250)}/`.repeat(17) + "x"],
  ["leads out", "..\\x"],
  ["does not allow", "a\0b"],
])("a path in a class's archive that is refused as %j is only its own student's problem", (why, path) => {
  const metadata =
    "submission_1: { ':submitters': [{ ':name': Ada }] }\nsubmission_2: { ':submitters': [{ ':name': Eve }] }"
  const layouts = [
    { ada: "Ada_1_assignsubmission_file", eve: "Eve_2_assignsubmission_file", others: {} },
    { ada: "week-3/ada", eve: "week-3/eve", others: {} },
    { ada: "export/submission_1", eve: "export/submission_2", others: { "export/submission_metadata.yml": metadata } },
  ]

  for (const { ada, eve, others } of layouts) {
    const archive = new AdmZip(zip({ [`${ada}/${logFile}`]: "by Ada", ...others }))
    archive.addFile("x", Buffer.from("")).entryName = `${eve}/${path}` // `addFile` would tidy the path

    const [ofAda, ofEve] = findSubmissions(join(makeFolder({ "class.zip": archive.toBuffer() }), "class.zip")).work
    expect(collectFrom(ofAda?.folder ?? "").texts).toEqual(["by Ada"])
    expect(ofAda?.incomplete).toBeUndefined()
    expect(ofEve && formatAuthors(ofEve)).toMatch(/^eve/i)
    expect(ofEve?.incomplete).toContain(why)
  }
})

test("an archive with a name of 70,000 characters is only its own student's problem", async () => {
  const path = `projects/lib/${"a".repeat(70_000)}`
  const blocks = [new Pax({ path }).encode(), emptyTarEntry("short"), Buffer.alloc(1024)]
  const source = makeFolder({ "ada.zip": zip({ [logFile]: correctLog() }), "eve.tar": Buffer.concat(blocks) })

  const course = new CourseFolder()
  const { out } = await runInProcess(...course.command(`${source} 4 --no-run`).split(" "))

  expect(out).toMatch(/eve.*a path in it is too long/s)
  expect(course.read("out/history/ada.html")).toContain("lastIndex")
})

test("a file that looks like a tar file and like a gzip file at once is not decompressed without a limit", () => {
  const both = Buffer.from("\x1f\x8b".padEnd(257, "\0") + "ustar".padEnd(1024, "\0"), "latin1")
  expect(collectFrom(makeFolder({ "work.tgz": gzipSync(both) })).unreadable).toContain("neither a zip file nor a tar")
})

test("what a damaged gzip file unpacks to counts towards the limit, even if it comes after the tar file's end", () => {
  const cutOff = gzipSync(Buffer.concat([emptyTarEntry("a.txt"), Buffer.alloc(2 ** 20)])).subarray(0, -1)
  const unpacked = { entries: 0, bytes: maxBytes - 1.5 * 2 ** 20 }
  const open = () => openArchive(inMemory(cutOff), () => true, unpacked)

  expect(open).toThrow("damaged")
  expect(open).toThrow(tooLarge)
})

test("a large video in a tar file is listed, but is not held in memory", () => {
  const size = maxKeptBytes + 512
  const archive = Buffer.alloc(512 + size + 1024)
  new Header({ path: "demo.mp4", type: "File", mode: 0o644, size }).encode(archive)

  const { files, unreadable } = openUpload(listUpload(makeFolder({ "work.tar": archive })))

  expect(unreadable).toEqual([])
  expect(files).toMatchObject([{ path: "work.tar/demo.mp4", size }])
  expect(files[0]?.read).toThrow("not kept")
})

test("a class's zip file of more than 2 GiB is read", () => {
  const small = zip({ [`ada/${logFile}`]: "" })
  const directory = small.subarray(small.indexOf("PK\x01\x02"))
  const file = join(makeFolder({ "class.zip": small.subarray(0, -directory.length) }), "class.zip")

  const directoryStart = 2 ** 31
  truncateSync(file, directoryStart) // the added part is a hole, which takes no space
  directory.writeUInt32LE(directoryStart, directory.length - 6)
  appendFileSync(file, directory)

  expect(findSubmissions(file).work.map(formatAuthors)).toEqual(["ada"])
})

test.each([
  { helpers: 1, bytes: 250_001, limit: "the limit is 250 kB" },
  { helpers: 85, bytes: 249_000, limit: "the limit is 2000 source files and 20 MiB" },
])("a needed file that is past a limit is not called missing: $limit", ({ helpers, bytes, limit }) => {
  const names = Array.from({ length: helpers }, (_, i) => `part${i}.ts`)
  const imports = names.map((name) => `import "./${name}"\n`).join("")
  const parts = Object.fromEntries(names.map((name) => [`projects/04-the-log/${name}`, "/".repeat(bytes)]))

  const { unreadable } = collectFrom(makeFolder({ [logFile]: imports + correctLog(), ...parts }))
  expect(unreadable).toContain(limit)
  expect(unreadable).not.toContain("not found")
})

test("the limit on the number of files holds for all archives of an upload together", () => {
  const half = Buffer.concat([...Array<Buffer>(maxFiles / 2).fill(emptyTarEntry("a.txt")), Buffer.alloc(1024)])
  expect(collectFrom(makeFolder({ "a.tar": half, "b.tar": half })).unreadable).toContain("too many files")
})

test.each([
  ["has a name that is too long", { [`projects/lib/${"a".repeat(300)}.ts`]: "" }],
  ["is both a file and a folder", { "projects/lib/a.ts": "", "projects/lib/a.ts/b.ts": "" }],
])("an archive with a path that %s is a question for the instructor, and not a score of 0", (why, others) => {
  const upload = makeFolder({ "work.zip": zip({ [logFile]: correctLog(), ...others }) })
  expect(collectFrom(upload).unreadable).toContain(why)
})
