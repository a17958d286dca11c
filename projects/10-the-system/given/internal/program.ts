import { runLine } from "#03-planning"
import { existsSync } from "node:fs"
import { createInterface } from "node:readline"
import { readCluster, readFlags, runProgram, type Flags, type FlagTypes } from "../../../03-planning/given/terminal.ts"
import type { RaftServer, ServerOptions } from "../../contract.ts"

/**
 * Runs one server of a cluster as a program, configured by command-line options.
 * @param more  additional options and their types
 * @param start  resolves to null if the options ask for something other than a server
 */
export async function runServer(
  usage: string,
  more: FlagTypes,
  start: (options: ServerOptions, otherFlags: Flags["more"]) => Promise<RaftServer | null>,
): Promise<void> {
  await runProgram(async () => {
    const flags = readFlags(usage, { ...more, data: { type: "string" }, new: { type: "boolean" } })
    const { data = "data", new: isNew = false, ...otherFlags } = flags.more
    const log = (line: string): void => {
      console.log(`# ${line}`)
    }

    const { file, id } = flags
    const server = await start(
      { cluster: readCluster(file, id), id, data: String(data), isNew: isNew === true, log },
      otherFlags,
    )
    if (!server) return

    attachConsole(server)
    log(`${id} is ready`)
  })
}

/**
 * Passes lines from standard input to the server's console. `quit`, Ctrl-C and SIGTERM stop the server.
 * `npx workshop cluster` and the suite type `quit` and `freeze FILE`, because Windows has no signals that stop or pause
 * a process.
 */
function attachConsole(server: RaftServer): void {
  const stop = (): void => {
    void server.close()
  }

  const terminal = createInterface({ input: process.stdin })
  terminal.on("line", (line) => {
    if (line.trim() === "quit") {
      stop()
    } else if (line.startsWith("freeze ")) {
      freezeWhileExists(line.slice("freeze ".length))
    } else {
      void runLine(server.commands, line).then((text) => {
        if (text !== "") console.log(text)
      })
    }
  })

  void server.ended.then((broken) => {
    if (broken) process.exitCode = 1
    terminal.close()
    process.stdin.destroy() // otherwise the process would not exit
  })
  process.on("SIGINT", stop).on("SIGTERM", stop)
}

/**
 * Blocks the whole process, like a long garbage collection: no timer fires and no socket is read, but the clock goes
 * on.
 */
function freezeWhileExists(file: string): void {
  // `Atomics.wait` is Node's way to sleep synchronously. It waits for a change to this memory, which never comes.
  const unchanging = new Int32Array(new SharedArrayBuffer(4))
  const pollMs = 10
  while (existsSync(file)) Atomics.wait(unchanging, 0, 0, pollMs)
}
