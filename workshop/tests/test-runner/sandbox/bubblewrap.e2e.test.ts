/** Tests what bubblewrap stops by itself, for the day on which a submission gets past all that Node restricts. */
import { once } from "node:events"
import { createServer, type ListenOptions } from "node:net"
import { join } from "node:path"
import { json } from "node:stream/consumers"
import { describe, expect, onTestFinished, test } from "vitest"
import { courseRoot } from "../../../lib/roots.ts"
import type { Bubblewrap } from "../../../test-runner/sandbox/bubblewrap.ts"
import { findBubblewrap } from "../../../test-runner/sandbox/find-bubblewrap.ts"
import { SandboxedProcess } from "../../../test-runner/sandbox/sandboxed-process.ts"
import { bubblewrap, replaceBubblewrap } from "../../helpers/bubblewrap.ts"
import { makeFolder } from "../../helpers/folder.ts"

/** Starts a program that does not call `lockDown`, and to which Node's permission model allows everything. */
function startUnrestricted(code: string, isolation: Bubblewrap | undefined, readable: readonly string[] = []) {
  const program = join(makeFolder({ "program.mjs": code }), "program.mjs")
  const flags = ["--allow-fs-read=*", "--allow-fs-write=*", "--allow-child-process"]

  const sandboxed = new SandboxedProcess({ bubblewrap: isolation, readable, memory: 512, seconds: 60 }, program, {
    flags,
  })
  onTestFinished(() => sandboxed.end())
  return sandboxed
}

/** Returns the names of the expressions that do not throw in such a program. */
async function whichWork(
  attempts: Readonly<Record<string, string>>,
  isolation: Bubblewrap | undefined,
  readable: readonly string[] = [],
): Promise<unknown> {
  const statements = Object.entries(attempts).map(
    ([name, code]) => `try { await ${code}; worked.push("${name}") } catch {}`,
  )
  const code = `
    import { spawn } from "node:child_process"
    import { once } from "node:events"
    import fs from "node:fs"
    import net from "node:net"
    const connect = (address) => once(net.connect(address), "connect")
    const worked = []
    ${statements.join("\n")}
    process.stdout.write(JSON.stringify(worked), () => process.exit())`

  return await json(startUnrestricted(code, isolation, readable).child.stdout)
}

/** Starts a server outside the sandbox, and returns its address as code. */
async function listen(options: ListenOptions): Promise<string> {
  const server = createServer((socket) => socket.destroy()).listen(options)
  onTestFinished(() => void server.close())
  await once(server, "listening")

  const address = server.address()
  return JSON.stringify(typeof address === "string" ? options : { ...options, port: address?.port })
}

describe.runIf(bubblewrap)("without the JavaScript restrictions", () => {
  test("bubblewrap alone stops reading, writing, signalling and connecting outside", async () => {
    const outside = makeFolder({ marker: "" })
    const given = makeFolder({ "index.mjs": "" })
    const quote = (...path: readonly string[]): string => JSON.stringify(join(...path))

    const attempts = {
      "read a file": `fs.readFileSync(${quote(outside, "marker")})`,
      "read it through another process": `fs.readFileSync(${quote(`/proc/${process.pid}/root`, outside, "marker")})`,
      "list the solutions": `fs.readdirSync(${quote(courseRoot, "solutions")})`,
      "read the system's users": 'fs.readFileSync("/etc/passwd")',
      "write a file": `fs.writeFileSync(${quote(outside, "written")}, "")`,
      "change a readable file": `fs.appendFileSync(${quote(given, "index.mjs")}, "")`,
      "change its own program": 'fs.appendFileSync(process.argv[1], "")',
      // A negative id finds the child only if it leads a group. The seccomp filter refuses that.
      "leave the process group": 'process.kill(-spawn("/bin/sh", { detached: true }).pid, "SIGKILL")',
      "signal the grader": `process.kill(${process.pid}, "SIGCONT")`,
      "connect to a port": `connect(${await listen({ host: "127.0.0.1", port: 0 })})`,
      "connect to an abstract socket": `connect(${await listen({ path: `\0workshop-test-${process.pid}` })})`,
    }

    expect(await whichWork(attempts, undefined, [given]), "without bubblewrap").toEqual(Object.keys(attempts))
    expect(await whichWork(attempts, bubblewrap, [given])).toEqual([])
  })

  test("the file of bubblewrap itself cannot be changed through /proc", async () => {
    const attempts = { chmod: 'fs.chmodSync("/proc/1/exe", fs.statSync("/proc/1/exe").mode)' }
    expect(await whichWork(attempts, bubblewrap)).toEqual([])
  })

  test("a process has a folder and a network of its own", async () => {
    const attempts = {
      write: 'fs.writeFileSync(process.env.TMPDIR + "/file", "")',
      listen: 'once(net.createServer().listen(6379), "listening")',
      "connect by name": 'connect({ host: "localhost", port: 6379 })',
    }

    expect(await whichWork(attempts, bubblewrap)).toEqual(Object.keys(attempts))
  })

  test("a program that it has started ends with the sandbox", async () => {
    const code = `
      import { spawn } from "node:child_process"
      const waitForever = "console.log('started'); setInterval(() => {}, 1000)"
      spawn(process.execPath, ["-e", waitForever], { detached: true, stdio: "inherit" })`

    const sandboxed = startUnrestricted(code, bubblewrap)
    await once(sandboxed.child.stdout, "data")
    sandboxed.end()

    // The output closes only when the last process that has it is gone.
    expect(await once(sandboxed.child, "close")).toEqual([null, "SIGKILL"])
  })
})

test.runIf(bubblewrap)("a bubblewrap that lacks the newer options is used without them", async () => {
  const older = `case "$*" in *--disable-userns*|*" --size "*) exit 1;; esac; exec "${bubblewrap?.path ?? ""}" "$@"`
  onTestFinished(replaceBubblewrap(older))

  expect(await findBubblewrap()).toMatchObject({ kind: "works", bubblewrap: { hasLimits: false } })
})

test.runIf(process.platform === "linux")("a bwrap that succeeds without running anything does not count", async () => {
  onTestFinished(replaceBubblewrap("exit 0"))
  expect(await findBubblewrap()).toMatchObject({ kind: "fails" })
})
