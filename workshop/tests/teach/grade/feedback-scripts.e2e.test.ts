/** Tests the scripts that send feedback. The results are made up, and `mail` only prints. */
import { execFileSync } from "node:child_process"
import { chmodSync, utimesSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { git } from "../../../lib/git.ts"
import { courseRoot } from "../../../lib/roots.ts"
import { CourseFolder, workPassing } from "../../helpers/course-folder.ts"
import { makeFolder } from "../../helpers/folder.ts"
import { expectSuccess } from "../../helpers/run-here.ts"
import { cloneInto, makeHost } from "./repositories.ts"

function send(script: string, course: CourseFolder, ...args: readonly string[]): string {
  // This `mail` prints the recipient and the first line of the message.
  const programs = makeFolder({ mail: '#!/bin/sh\necho "$3 $(head -n 1)"' })
  chmodSync(join(programs, "mail"), 0o755)

  const words = [join(courseRoot, "workshop/teach/integrations/feedback", script), join(course.path, "out"), ...args]
  const env = { ...process.env, PATH: `${programs}:${process.env.PATH ?? ""}` }
  return execFileSync("sh", words, { env, encoding: "utf8", stdio: "pipe" })
}

describe.skipIf(process.platform === "win32")("mail.sh", () => {
  const roster = "name,id,email\nBo,01,a@x\nBo,2,b@x\n"
  const source = makeFolder({ "01/index.ts": workPassing(7) })

  test("lists the addresses, and sends only when it is told to", async () => {
    const course = new CourseFolder("", { "roster.csv": roster })
    await course.collect(source)

    expect(send("mail.sh", course)).toMatch(/^Bo \(01\)\ta@x\nBo \(2\)\tb@x\nNothing was sent/)
    expect(send("mail.sh", course, "--send")).toBe("a@x # Bo: 7 of 10\nsent to a@x\nb@x # Bo: 0 of 10\nsent to b@x\n")
    expect(course.read("out/grades.csv")).toMatch(/^\ufeffstudent,id,email,.*\r\nBo,01,a@x,/)
  })

  test("sends nothing while a score is pending, an edit is not applied, or an address is missing", async () => {
    const course = new CourseFolder("", { "roster.csv": `${roster}Cy,3,` })
    await expectSuccess(course.command(`${source} 4 --no-run`), "")
    expect(() => send("mail.sh", course, "--send")).toThrow(/pending.*Bo \(01\)/s)

    await course.collect(source)
    expect(() => send("mail.sh", course, "--send")).toThrow('"Cy (3)" has no email')

    utimesSync(join(course.path, "out/pending.txt"), new Date(2020, 0), new Date(2020, 0))
    expect(() => send("mail.sh", course, "--send")).toThrow("course.yaml has changed")
  })
})

describe.skipIf(process.platform === "win32")("push.sh", () => {
  test("pushes a student's feedback to the clone that had their work, unless a classmate shares it", async () => {
    const host = makeHost(workPassing(7))
    const clones = makeFolder()
    cloneInto(clones, "raft-aq", host)

    const course = new CourseFolder("aliases: { raft-aq: ada }", { "roster.csv": "ada" })
    await course.collect(clones)

    expect(send("push.sh", course, clones)).toContain(`ada\t${host}`)
    cloneInto(clones, "bo", host)
    expect(() => send("push.sh", course, clones, "--send")).toThrow("share this repository")
    expect(git(host, ["branch", "--list", "graded-feedback"])).toBe("")

    git(join(clones, "bo"), ["remote", "set-url", "origin", makeFolder()])
    send("push.sh", course, clones, "--send")
    expect(git(host, ["show", "graded-feedback:feedback.md"])).toMatch(/^# ada: 7 of 10/)
  })
})
