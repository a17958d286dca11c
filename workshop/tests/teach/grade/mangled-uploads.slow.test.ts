/** Whatever happens to the files of a correct submission on their way to us, it never gets a lower number. */
import { dirname, posix } from "node:path"
import { gzipSync } from "node:zlib"
import fc from "fast-check"
import { Header } from "tar"
import { expect, test } from "vitest"
import { removeTempFolder } from "#host/temp-folders"
import { isGiven } from "../../../course/project-files.ts"
import { readSkeletons } from "../../../course/skeletons.ts"
import { parseStage, type Stage } from "../../../course/stages.ts"
import { memoize } from "../../../lib/memoize.ts"
import { findSubmissions } from "../../../teach/grade/collect/find-submissions.ts"
import { gradeOne } from "../../../teach/grade/grade-one.ts"
import type { Graders } from "../../../teach/grade/run/graders.ts"
import { defaultCourse } from "../../../teach/grade/settings/course-folder.ts"
import { resultWith } from "../../helpers/course.ts"
import { makeFolder } from "../../helpers/folder.ts"
import { writtenByStudent } from "../../helpers/student-work.ts"
import { zip } from "./uploads.ts"

type File = readonly [path: string, bytes: Buffer]

const skeletonOf = ({ name }: Stage): readonly File[] =>
  Object.entries(readSkeletons(`projects/${name}`)).map(([path, text]) => [path, Buffer.from(text)])

/** The files that a student has written, with a helper that no skeleton has. */
const workOn = memoize((stage: Stage): readonly File[] => {
  const written = writtenByStudent(stage.name)
  const own = skeletonOf(stage).filter(([path]) => !isGiven(path))

  const files = own.map(([path, skeleton]): File => {
    const text = written.get(path)
    return [path, text === undefined ? skeleton : Buffer.from(`import "./helper.ts"\n${text}`)]
  })
  return [...files, [`projects/${stage.name}/helper.ts`, Buffer.from("export const help = 1\n")]]
})

/** Stands in for the suites, and is stricter: it gives nothing unless each file is in its place, with its text. */
const graders: Graders = {
  check: () => Promise.resolve(),
  run(stage, files) {
    const isWhole = workOn(stage).every(([path, bytes]) => files.get(path)?.equals(bytes))
    return Promise.resolve(resultWith(isWhole ? 10 : 0))
  },
}

const renamings = {
  "other name": (path) => path.replace(/(\w)\w*\.ts$/, "my-$1.ts"),
  "second download": (path) => path.replace(/\.ts$/, " (1).ts"),
  "as text": (path) => `${path}.txt`,
  "as a test": (path) => path.replace(/\.ts$/, ".test.ts"),
  "no extension": (path) => path.replace(/\.ts$/, ""),
  "odd character": (path) => path.replace(/\.ts$/, "#final!.ts"),
  "upper case": (path) => path.toUpperCase(),
  "no folder": (path) => posix.basename(path),
  "no projects/": (path) => path.replace("projects/", ""),
  "in solutions/": (path) => path.replace("projects/", "solutions/"),
  "in a subfolder": (path) => path.replace(/[^/]+$/, "src/$&"),
  "in another copy": (path) => `final/${path}`,
  "in another project": (path) => path.replace(/\d\d-[\w-]+/, "05-log-replication"),
  "in a renamed project": (path) => path.replace(/\d\d-[\w-]+/, "homework"),
} satisfies Record<string, (path: string) => string>

function tar(files: readonly File[]): Buffer {
  const blocks = files.flatMap(([path, bytes]) => {
    const header = Buffer.alloc(512)
    new Header({ path, type: "File", mode: 0o644, size: bytes.length }).encode(header)
    return [header, bytes, Buffer.alloc((512 - (bytes.length % 512)) % 512)]
  })
  return Buffer.concat([...blocks, Buffer.alloc(1024)])
}

const packers = {
  zip: (files: readonly File[]) => zip(Object.fromEntries(files)),
  tar,
  tgz: (files: readonly File[]) => gzipSync(tar(files)),
  "7z": (files: readonly File[]) => Buffer.concat([Buffer.from("7z\xbc\xaf", "latin1"), gzipSync(tar(files))]),
}

const sometimes = <T>(arbitrary: fc.Arbitrary<T>) => fc.option(arbitrary, { nil: undefined, freq: 2 })

const archive = fc.record({
  format: fc.constantFrom("zip", "zip", "zip", "tgz", "tgz", "tar", "7z"),
  name: fc.constantFrom("raft.zip", "RAFT.ZIP", "raft.tar-1.gz", "raft", "raft.zip.part"),
  /** The position counts from the end, since a zip file's directory is there. */
  damage: sometimes(fc.record({ kind: fc.constantFrom("cut", "flip", "zero"), at: fc.oneof(fc.nat(500), fc.nat()) })),
})

type ValueOf<T> = T extends fc.Arbitrary<infer Value> ? Value : never

/** A tar file begins with a name of up to 100 bytes. If no more is left of it, it is an ordinary text file. */
const minArchiveBytes = 101

function pack(files: readonly File[], { format, name, damage }: ValueOf<typeof archive>): readonly File[] {
  const bytes = packers[format](files)
  if (!damage) return [[name, bytes]]

  const at = bytes.length - 1 - (damage.at % bytes.length)
  if (damage.kind === "cut") return [[name, bytes.subarray(0, Math.max(at, minArchiveBytes))]]

  // A plain tar file has no checksum of its contents, so nobody can tell a flipped bit in it from a typing error.
  if (damage.kind === "flip" && format !== "tar") bytes.writeUInt8(bytes.readUInt8(at) ^ (1 << (at % 8)), at)
  else bytes.subarray(at, at + 4).fill(0)
  return [[name, bytes]]
}

const mangling = fc.record({
  project: fc.constantFrom("2", "4", "6"),
  /** Without a file, all of them are renamed. */
  renamed: fc.array(fc.record({ how: fc.constantFrom(...Object.entries(renamings)), file: sometimes(fc.nat(4)) }), {
    maxLength: 3,
  }),
  swapsTwoFiles: fc.constantFrom(false, false, false, true),
  /** Whether the skeleton's files are in the places that the student's have left. */
  hasSkeleton: fc.boolean(),
  hasOlderUpload: fc.boolean(),
  archives: fc.array(archive, { maxLength: 2 }),
})

function mangle(stage: Stage, how: ValueOf<typeof mangling>): readonly File[] {
  const work = workOn(stage)
  const paths = work.map(([path]) => path)
  if (how.swapsTwoFiles) paths.unshift(...paths.splice(1, 1))

  for (const {
    how: [, rename],
    file,
  } of how.renamed) {
    for (const [i, path] of paths.entries()) {
      const isChosen = file === undefined || file % paths.length === i
      if (isChosen && !paths.includes(rename(path))) paths[i] = rename(path)
    }
  }

  const renamed = work.map(([, bytes], i): File => [paths[i] ?? "", bytes])
  const files = [...new Map([...(how.hasSkeleton ? skeletonOf(stage) : []), ...renamed])]
  const older: readonly File[] = how.hasOlderUpload ? [["a-first-try.zip", packers.zip(skeletonOf(stage))]] : []
  return [...older, ...how.archives.reduce(pack, files)]
}

test("damaging, renaming, repacking and misplacing a correct submission ends with full marks or a question", async () => {
  const course = defaultCourse()
  const endings = new Set<string>()

  const property = fc.asyncProperty(mangling, async (how) => {
    const stage = parseStage(how.project)
    const folder = makeFolder(Object.fromEntries(mangle(stage, how).map(([path, bytes]) => [`ada/${path}`, bytes])))
    const [work = expect.fail("ada's work was not found")] = findSubmissions(folder, { fetchClones: false }).work

    const { outcome, points } = (await gradeOne(course, graders, work, [stage])).row.total
    removeTempFolder(dirname(folder))
    endings.add(outcome.kind)

    const fullMarks = { kind: "scored", score: points }
    const isUnharmed = how.renamed.length === 0 && how.archives.length === 0 && !how.swapsTwoFiles
    expect(outcome).toBeOneOf(isUnharmed ? [fullMarks] : [fullMarks, { kind: "pending", waitsFor: "decision" }])
  })

  await fc.assert(property, { seed: 130, numRuns: 200 })
  expect(endings).toEqual(new Set(["scored", "pending"]))
})
