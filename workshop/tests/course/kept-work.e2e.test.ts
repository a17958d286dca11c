/** Tests that an update loses nothing that a student has written. `update.e2e.test.ts` runs the commands. */
import { spawn } from "node:child_process"
import { rmSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { git } from "../../lib/git.ts"
import { courseRoot } from "../../lib/roots.ts"
import { runToEnd } from "../helpers/clone.ts"
import { commit, log, publish, read, skeletons, startClass, update, write, type Texts } from "./small-course.ts"

const replication = "projects/05-log-replication/index.ts"
const election = "projects/07-leader-election/index.ts"

const allWith = (text: string, paths: readonly string[]): Texts => Object.fromEntries(paths.map((path) => [path, text]))

test("a correction that cannot be applied is named, and so is a new file whose name is taken", () => {
  const { host, clone } = startClass()
  const student = clone()
  const contract = "projects/04-the-log/contract.ts"

  write(student, allWith("mine", [contract, "questions.md"]))
  write(host, { "questions.md": "the teacher's" })
  publish(host, { ...skeletons, [contract]: "// corrected\n" })

  expect(update(student).kept.toSorted()).toEqual([contract, "questions.md"])
  for (const path of [contract, "questions.md"]) expect(read(student, path), path).toBe("mine")
})

test("a student's file stays if the course adds a folder of that name, and one of the course's gives way", () => {
  const { host, clone } = startClass()
  commit(host, { "workshop/tools": "one file" })
  const student = clone()
  write(student, { notes: "mine" })

  rmSync(join(host, "workshop/tools"))
  commit(host, allWith("new", ["workshop/tools/first.md", "notes/week-1/monday.md"]))

  expect(update(student).kept).toEqual(["notes/week-1/monday.md"])
  expect(read(student, "notes")).toBe("mine")
  expect(read(student, "workshop/tools/first.md")).toBe("new")
})

test("an update keeps the files that a student has added, and an edited one that the course removes", () => {
  const { host, clone } = startClass()
  commit(host, { ".gitignore": "data\n" })
  const student = clone()
  const committed = ["projects/04-the-log/committed.ts", "docs/learn/my-notes.md", election]
  const uncommitted = ["projects/04-the-log/untracked.ts", "notes/monday.txt", "data/n1.journal"]

  commit(student, allWith("mine", committed))
  write(student, allWith("mine", uncommitted))

  rmSync(join(host, election))
  const remaining = Object.keys(skeletons).filter((path) => path !== election)
  publish(host, allWith("corrected", remaining))
  update(student)

  expect(read(student, log)).toBe("corrected")
  for (const path of [...committed, ...uncommitted]) expect(read(student, path), path).toBe("mine")
  for (const path of committed) expect(git(student, ["show", `HEAD:${path}`])).toBe("mine")
})

test("an update keeps work that is only in the last commit, only staged, or only on disk", () => {
  const { host, clone } = startClass()
  const student = clone()

  commit(student, { [log]: "mine" })
  git(student, ["checkout", "HEAD~", "--", log])

  write(student, { [replication]: "mine" })
  git(student, ["add", replication])
  git(student, ["restore", "--source", "HEAD", replication])

  write(student, { [election]: "mine" })

  publish(host, { ...skeletons, ...allWith("corrected", [log, replication, election]) })
  expect(update(student).keptWork.toSorted()).toEqual([log, replication, election])

  expect(git(student, ["show", `HEAD:${log}`])).toBe("mine")
  expect(git(student, ["show", `:${replication}`])).toBe("mine")
  expect(read(student, election)).toBe("mine")
})

test.skipIf(process.platform === "win32")("an update writes all of its files, even after Ctrl-C", async () => {
  const { host, clone } = startClass()
  const student = clone()
  const paths = Object.keys(skeletons)
  publish(host, allWith("corrected", paths))
  git(student, ["fetch", "--quiet"])

  // Git runs this filter on each file that it writes. Like a terminal, it signals the command's whole process group.
  write(student, { ".git/info/attributes": "* filter=ctrl-c\n" })
  git(student, ["config", "filter.ctrl-c.smudge", "kill -INT -$COMMAND_GROUP && cat"])
  git(student, ["config", "filter.ctrl-c.clean", "cat"])
  git(student, ["config", "filter.ctrl-c.required", "true"])

  const course = git(student, ["rev-parse", "origin/main"])
  const script = `
    const { applyUpdate } = await import("./workshop/course/update/update.ts")
    process.env.COMMAND_GROUP = String(process.pid)
    applyUpdate(${JSON.stringify(student)}, "${course}")`
  const args = ["--import", "tsx", "--input-type", "module", "--eval", script]
  const result = await runToEnd(spawn(process.execPath, args, { cwd: courseRoot, detached: true }))

  expect(result).toMatchObject({ code: 0, err: "" })
  for (const path of paths) expect(read(student, path), path).toBe("corrected")
  expect(git(student, ["rev-parse", "HEAD"])).toBe(course)
})
