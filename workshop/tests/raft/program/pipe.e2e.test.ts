/** Tests the pipe to an adapter's process: it carries any amount of text, and leaves no process behind. */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { existsSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, onTestFinished, test, vi } from "vitest"
import { isRunning } from "#host/temp-folders"
import { SubprocessLauncher } from "../../../languages/pipe/subprocess.ts"
import { Pipe } from "../../../languages/pipe/pipe.ts"
import { courseRoot } from "../../../lib/roots.ts"
import { openProgram } from "../../../raft/program/index.ts"
import { hangTimeoutMs } from "../../helpers/clone.ts"
import { makeFolder } from "../../helpers/folder.ts"

/** Echoes lines. On "loop" or "start", it starts a second process, writes its id to a file, and never replies. */
const script = `require("readline").createInterface({ input: process.stdin }).on("line", (line) => {
    if (line === "twice") return console.log("a\\nb")
    if (!line.includes("loop") && !line.includes("start")) return console.log(line)
    const { pid } = require("child_process").spawn(process.execPath, ["-e", "setInterval(() => {}, 1000)"])
    require("fs").writeFileSync(__filename + ".pid", String(pid))
    console.log('{"busy":"here"}')
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)
  })`

const writeScript = (): string => join(makeFolder({ "echo.cjs": script }), "echo.cjs")

/** Waits until the second process that the script in this file has started is gone. */
async function expectChildToEnd(file: string): Promise<void> {
  const readPid = () => Number(readFileSync(`${file}.pid`, "utf8"))
  await expect.poll(() => isRunning(readPid()), { timeout: hangTimeoutMs }).toBe(false)
}

describe("the pipe", () => {
  test.for([false, true])("passes long and many lines, and ends what hangs (through the thread: %s)", async (relay) => {
    const launcher = new SubprocessLauncher(join(courseRoot, "workshop/languages/pipe"), relay)
    onTestFinished(launcher.close)
    const open = (...command: string[]): Pipe => new Pipe(launcher.open(command, courseRoot))

    const file = writeScript()
    const pipe = open(process.execPath, file)
    const limits = { start: 60, reply: 5 }
    const lines = ["é".repeat(500_000), ...Array.from({ length: 5_000 }, (_, i) => String(i).repeat(30))]

    expect(pipe.ask(lines, limits)).toEqual({ lines })
    expect(pipe.ask(["twice"], limits).fault).toEqual({ kind: "unasked", line: "b" })

    const stuck = { lines: [], fault: { kind: "stuck", seconds: 0.1 }, busy: '{"busy":"here"}' }
    expect(open(process.execPath, file).ask(["loop"], { start: 60, reply: 0.1 })).toEqual(stuck)
    await expectChildToEnd(file)

    expect(open("no-such-program").ask(["x"], limits).fault?.kind).toBe("missing")
  })

  test("an adapter that hangs before it has started any server is blamed", () => {
    const program = openProgram({ program: `"${process.execPath}" "${writeScript()}"` }, { start: 60, reply: 0.1 })
    onTestFinished(() => program?.close())

    expect(() => program?.raft.initialNode("n1", ["n1"])).toThrow(/adapter.*\n.*"start"/)
  })

  test("nothing is left running when the workshop is killed", async ({ skip }) => {
    skip(process.platform === "win32", "on Windows, a program's own children are only told that their input has ended")

    const file = writeScript()
    const program = `"${process.execPath}" "${file}"`
    const child = spawn(process.execPath, [
      join(courseRoot, "workshop/bin/workshop.js"),
      "search",
      "--program",
      program,
    ])
    await vi.waitUntil(() => existsSync(`${file}.pid`) && readFileSync(`${file}.pid`, "utf8"), {
      timeout: hangTimeoutMs,
    })

    child.kill("SIGKILL")
    await once(child, "exit")

    await expectChildToEnd(file)
  })
})
