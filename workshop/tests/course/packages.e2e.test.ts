/** Tests that an update leaves a package.json and a lockfile that fit together. */
import { rmSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { lockfile, manifest } from "../../course/update/packages.ts"
import { git } from "../../lib/git.ts"
import { SharedClone } from "../helpers/clone.ts"
import { commit, read, startClass, update, write, type Texts } from "./small-course.ts"

const wholeCourse = new SharedClone()

const pairFor = (dependencies: Texts) => ({
  [manifest]: JSON.stringify({ dependencies }),
  [lockfile]: JSON.stringify({ locked: dependencies }),
})

const first = pairFor({ dequal: "2.0.2", zod: "4.0.0" })
const second = pairFor({ dequal: "2.0.3", zod: "4.0.0", tar: "7.0.0" })

const pairIn = (student: string) => ({ [manifest]: read(student, manifest), [lockfile]: read(student, lockfile) })

function enrol() {
  const { host, clone } = startClass()
  commit(host, first)
  return { host, student: clone() }
}

test.each<[string, (student: string) => void]>([
  ["rewritten", (student) => write(student, { [lockfile]: "by another npm" })],
  ["rewritten and committed", (student) => commit(student, { [lockfile]: "by another npm" })],
  ["deleted", (student) => rmSync(join(student, lockfile))],
])("a lockfile that was %s stays until the course has new packages", (_, change) => {
  const { host, student } = enrol()
  change(student)
  expect(update(student).changes.size).toBe(0)

  commit(host, second)
  expect(update(student)).toMatchObject({ kept: [], missingPackages: [] })
  expect(pairIn(student)).toEqual(second)
})

test("a lockfile that an earlier update has left behind is replaced", () => {
  const { host, student } = enrol()
  commit(host, second)
  commit(student, { [manifest]: second[manifest], [lockfile]: "by another npm" })

  update(student)
  expect(pairIn(student)).toEqual(second)
})

test.each([
  ["added a package", pairFor({ dequal: "2.0.2", zod: "4.0.0", "left-pad": "^1.3.0" })],
  ["edited only package.json", { ...first, [manifest]: `${first[manifest]}\n` }],
])("a student who has %s keeps both files, and is told what to install", (_, own) => {
  const { host, student } = enrol()
  write(student, own)
  commit(host, second)

  expect(update(student)).toMatchObject({ kept: [manifest], missingPackages: ["dequal@2.0.3", "tar@7.0.0"] })
  expect(pairIn(student)).toEqual(own)
})

test("the command says what to install if it imports a package that a student's package.json lacks", async () => {
  const own = wholeCourse.read(manifest)

  git(wholeCourse.path, ["init", "--quiet"])
  wholeCourse.write(manifest, own.replace('"dependencies": {', '$& "brand-new": "1.0.0",'))
  wholeCourse.write("workshop/bin/main.ts", 'import "brand-new"')
  git(wholeCourse.path, ["add", manifest, "workshop/bin"])
  git(wholeCourse.path, ["commit", "--quiet", "--message", "a release with a new package"])

  wholeCourse.write(manifest, own)
  await wholeCourse.expectUsageError("start", "npm install --save-exact brand-new@1.0.0")
})
