/** Tests that a zip file is read only where it has to be, and that damage never passes for other contents. */
import { randomBytes } from "node:crypto"
import { expect, test } from "vitest"
import { hashOf } from "../../../lib/files.ts"
import { digestOf, inMemory, type FileContents } from "../../../teach/grade/collect/file-contents.ts"
import { openArchive } from "../../../teach/grade/collect/unpack.ts"
import { zip } from "./uploads.ts"

const files = { "a.ts": "const a = 1\n".repeat(9), "b.ts": "", "c/d.ts": "d" }

function textsIn(archive: FileContents, wanted: (path: string) => boolean = () => true): Record<string, string> {
  return Object.fromEntries(openArchive(archive, wanted).map(({ path, read }) => [path, String(read?.())]))
}

/** Notes the length of each read. */
function watched(bytes: Buffer): FileContents & { readonly lengths: readonly number[] } {
  const lengths: number[] = []
  const read = (start?: number, end?: number): Buffer => {
    const range = bytes.subarray(start, end)
    lengths.push(range.length)
    return range
  }
  return { size: bytes.length, read, lengths }
}

const large = randomBytes(2 ** 21)

test("a file that is skipped is not read", () => {
  const archive = watched(zip({ ...files, large }))

  expect(textsIn(archive, (path) => path !== "large")).toEqual(files)
  expect(archive.lengths.reduce((sum, length) => sum + length)).toBeLessThan(large.length / 10)
})

test("a large file comes in small pieces", () => {
  const [file] = openArchive(inMemory(zip({ large })), () => true)
  const pieces = [...(file?.pieces?.() ?? [])]

  expect(Buffer.concat(pieces).equals(large)).toBe(true)
  expect(Math.max(...pieces.map(({ length }) => length))).toBeLessThan(large.length / 10)
})

test("an archive's digest, on which the ids of stored questions depend, is that of all its bytes", () => {
  const archive = watched(large)

  expect(digestOf(archive)).toBe(hashOf(large))
  expect(Math.max(...archive.lengths)).toBeLessThan(large.length / 10)
})

test("an archive may be empty, or be padded to a whole block", () => {
  expect(textsIn(inMemory(zip({})))).toEqual({})
  expect(textsIn(inMemory(Buffer.concat([zip(files)], 10_240)))).toEqual(files)
})

test("with any one bit changed, or cut off anywhere, an archive has the same files or is refused", () => {
  const whole = zip(files)
  const changed = [...whole.entries()].flatMap(([i, byte]) => [
    whole.subarray(0, i),
    ...Array.from({ length: 8 }, (_, bit) => Buffer.from(whole).fill(byte ^ (1 << bit), i, i + 1)),
  ])

  const outcomes = changed.map((bytes) => {
    try {
      // One bit makes a file a link, which is reported under its name.
      const found = openArchive(inMemory(bytes), () => true)
      return found.some(({ read }) => read === null) ? "a link" : JSON.stringify(textsIn(inMemory(bytes)))
    } catch (error) {
      return String(error)
    }
  })

  expect(new Set(outcomes)).toEqual(
    new Set([
      JSON.stringify(files),
      "a link",
      "Error: it is damaged or incomplete",
      "Error: it is neither a zip file nor a tar file",
      "Error: it is not compressed with Deflate, the usual method for zip files",
      "Error: it needs a password",
    ]),
  )
})

test.each([
  ["Deflate64", 9],
  ["bzip2", 12],
  ["LZMA", 14],
])("a file that is compressed with %s is refused for that, and the others can still be read", (_, method) => {
  const bytes = zip(files)
  const methodAt = bytes.indexOf("PK\x01\x02") + 10
  bytes.writeUInt16LE(method, methodAt)

  expect(() => textsIn(inMemory(bytes))).toThrow("not compressed with Deflate")
  expect(textsIn(inMemory(bytes), (path) => path !== "a.ts")).toEqual({ "b.ts": "", "c/d.ts": "d" })
})

test("entries that claim more bytes than the archive has are refused, since they would have to share them", () => {
  const bytes = zip({ a: "a", b: large })
  const compressedSizeAt = bytes.indexOf("PK\x01\x02", large.length) + 20
  bytes.writeUInt32LE(large.length, compressedSizeAt)

  expect(() => openArchive(inMemory(bytes), () => true)).toThrow("damaged")
})
