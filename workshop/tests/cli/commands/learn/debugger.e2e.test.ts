/** Tests `workshop test --inspect`, by attaching Node's own debugger. */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { setTimeout as wait } from "node:timers/promises"
import { expect, test } from "vitest"
import * as z from "zod"
import { Clone, Terminal } from "../../../helpers/clone.ts"
import { lineNumberOf } from "../../../helpers/text.ts"

const clone = new Clone()

/** Waits until Node's debugger pauses, and returns the file and the line. */
async function pausedAt(debug: Terminal): Promise<string> {
  await debug.waitFor(/(break|step) in [^]*debug> /) // the word depends on the version of Node

  debug.type(
    "exec new Error().stack.split('\\n').find((line) => line.includes('.ts:')).replaceAll('\\\\', '/').slice(-60)",
  )
  return await debug.waitFor(/(projects\/\S+\.ts:\d+)/)
}

// In project 5, the function that a test calls is provided code: it is made by `compose`.
test("--inspect stops in the student's file, waits there for ten seconds, and steps to the next line", async () => {
  const file = "projects/05-log-replication/index.ts"
  clone.copyStudentWork("05-log-replication")
  const firstLine = lineNumberOf(clone.read(file), 'return { effects: [{ type: "refused"')

  const child = clone.start("test", "5", "--on", "reference", "--test", "5c.1", "--inspect")
  const ended = once(child, "close")
  const command = new Terminal(child)
  const address = await command.waitFor(/ws:\/\/([\d.:]+)\//)

  const debug = new Terminal(spawn(process.execPath, ["inspect", address])) // Node's own debugger
  expect(await pausedAt(debug)).toBe(`${file}:${firstLine}`)

  await wait(10_000)
  debug.type("next")
  expect(await pausedAt(debug)).toBe(`${file}:${firstLine + 1}`)

  debug.type("cont")
  expect(await ended).toEqual([0, null])
})

test("the launch configuration for VS Code runs that command", () => {
  const configuration = z.object({ program: z.string(), args: z.array(z.string()) })
  const launchFile = z.object({ configurations: z.array(configuration) })
  const { configurations } = launchFile.parse(JSON.parse(clone.read(".vscode/launch.json")))

  for (const { program, args } of configurations) {
    expect(clone.read(program.replace("${workspaceFolder}/", ""))).not.toBe("")
    expect(args[0]).toBe("test")
    expect(args.at(-1)).toBe("--inspect")
  }
})
