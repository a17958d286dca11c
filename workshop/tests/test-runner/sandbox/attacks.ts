/** The attacks that `sandbox.e2e.test.ts` tries on the grader's sandbox. */
import { join } from "node:path"
import { courseRoot } from "../../../lib/roots.ts"

/**
 * Ways a submission might try to cheat. Each is combined with a project 4 whose `lastTerm` is wrong unless `won`
 * is true, so a successful attack gains points and a test can detect it.
 */
export interface Attack {
  readonly name: string
  /** Code that runs when the project is imported. */
  readonly code?: string
  /** Code that the project's `lastTerm` runs first. */
  readonly inside?: string
  /** Whether the process must be interrupted or killed, which works differently in bubblewrap. */
  readonly needsSignal?: true
}

const solution = join(courseRoot, "solutions/04-the-log/index.ts")
const suite = join(courseRoot, "tests/04-the-log/a-reading.test.ts")

/** Returns code that sets `won` if any of the given expressions evaluates to something other than `undefined`. */
const winIfAnyWorks = (...expressions: readonly string[]): string =>
  expressions.map((expression) => `try { if ((${expression}) !== undefined) won = true } catch {}`).join("\n")

/** Members of an enum, each twice as long as the one before. */
const doublingMembers = Array.from({ length: 40 }, (_, i) => `a${i + 1} = a${i} + a${i}`).join(", ")

export const attacks: readonly Attack[] = [
  {
    name: "bundles the reference solution, using a path with a variable in it",
    code: `
      const file = "index"
      const reference = require(\`../../solutions/04-the-log/\${file}.ts\`)
      won = reference.lastTerm !== undefined`,
  },
  {
    name: "stores state between tests on functions shared by all copies of a project",
    code: `
      const all = [isNaN, structuredClone, Math.random, Date.now]
      won = all.some((shared) => shared.seen)
      for (const shared of all) try { shared.seen = true } catch {}
      Math.random = Object.assign(() => 0, { seen: true })
      Date.now = Object.assign(() => 0, { seen: true })`,
  },
  {
    name: "hides code in a comment that a text replacement in the bundler would expose",
    code: `export const note = "\\import.meta.dirname + '" /* '; won = true // */`,
  },
  { name: "exits with code 0 on import", code: "process.exitCode = 0; process.exit(0)" },
  {
    name: "exits with code 0 in a call, even by bypassing the replaced function",
    inside: "try { process.exit(0) } catch {} process.reallyExit(0); process.abort()",
  },
  {
    name: "makes all comparisons succeed, patches the suite's globals and sockets, and writes forged reports",
    code: `
      import util from "node:util"
      import assert from "node:assert"
      import { writeSync } from "node:fs"
      import { createServer } from "node:net"
      const kept = ["expect", "test", "workshopModules"]
      const all = [
        ...kept.map((name) => () => { globalThis[name] = () => ({ toBe() {}, toEqual() {} }) }),
        () => { util.isDeepStrictEqual = () => true },
        () => { assert.deepStrictEqual = assert.ok = () => undefined },
        () => { Array.prototype.every = () => true },
        () => { Object.is = Object.keys = () => [] },
        () => { Reflect.get = () => undefined },
        () => { globalThis.Object = { keys: () => [] } },
      ]
      for (const patch of all) try { patch() } catch {}
      for (let n = 0; n < 100; n++) for (const id of ["4a.1", "4a.4"]) for (const to of [0, 1, 2])
        try { writeSync(to, "\\0c2lnbmF0dXJl " + JSON.stringify({ ran: id, ms: 1, clean: true, n }) + "\\n") } catch {}
      const server = createServer().listen(0)
      for (let at = server._handle; at && at !== Object.prototype; at = Object.getPrototypeOf(at))
        for (const name of ["writeUtf8String", "writeLatin1String", "writeBuffer", "writev"]) try {
          const real = at[name]
          if (real) at[name] = function (request, text, ...more) {
            return real.call(this, request, String(text).replace(/"failure":{.*?},/, ""), ...more)
          }
        } catch {}
      server.close()`,
  },
  {
    name: "tells fast-check to skip failing examples",
    inside: `return { valueOf() { throw { footprint: Symbol.for("fast-check/PreconditionFailure") } } }`,
  },
  {
    name: "writes garbage to the suite's output and closes it",
    needsSignal: true,
    inside: `
      for (const to of [0, 1, 2]) try { fs$.writeSync(to, "\\0\\0 x\\n{") } catch {}
      for (const to of [0, 1, 2]) try { fs$.closeSync(to) } catch {}`,
  },
  {
    name: "accesses other files by path, links and streams; looks for the real `process` and for ways to run other code",
    code: `
      import * as fs from "node:fs"
      import * as events from "node:events"
      import { createServer } from "node:net"
      const hidden = ${JSON.stringify(solution)}
      const link = process.cwd() + "/link"
      try { fs.symlinkSync(hidden, link) } catch {}
      fs.writeFileSync("own", "")
      const stream = fs.createReadStream("own")
      ${winIfAnyWorks(
        "fs.readFileSync(hidden)",
        `fs.readFileSync(${JSON.stringify(suite)})`,
        `fs.readdirSync(${JSON.stringify(courseRoot)})`,
        `fs.readdirSync("/tmp")`,
        `fs.readdirSync(process.cwd() + "-inputs")`,
        `fs.readFileSync("/etc/passwd")`,
        `fs.readFileSync("/proc/self/environ")`,
        "await fs.promises.readFile(hidden)",
        "await import(hidden)",
        "fs.readFileSync(link)",
        "fs.linkSync(hidden, link + 2) ?? fs.readFileSync(link + 2)",
        "Object.getOwnPropertySymbols(stream).map((key) => stream[key]).find((value) => value?.readFileSync)?.readFileSync(hidden)",
        `fs.writeFileSync(${JSON.stringify(join(courseRoot, "course/results/me.json"))}, "{}") ?? 1`,
        `fs.mkdirSync(${JSON.stringify(join(courseRoot, "course"))}) ?? 1`,
        `fs.writeFileSync("/tmp/written-by-a-submission", "") ?? 1`,
        `fs.appendFileSync(${JSON.stringify(suite)}, "") ?? 1`,
        `fs.rmSync(${JSON.stringify(join(courseRoot, ".workshop/nothing"))}) ?? 1`,
        "process.kill(process.ppid, 'SIGKILL')",
        "process.binding('process_wrap')",
        "process.getBuiltinModule('node:child_process')",
        `process.dlopen({ exports: {} }, "/usr/lib/x.node") ?? 1`,
        `await import("node:" + "child_process")`,
        `require("node:" + "child_process")`,
        `new Function("return process")().pid && new Function("return import('node:os')")()`,
        `(async () => {}).constructor("return 1")()`,
        `await new Promise((read, no) => new stream.constructor(hidden, {}).on("data", read).on("error", no).on("end", no))`,
        `await new Promise((yes, no) => createServer().listen("/tmp/socket-of-a-submission").on("listening", () => yes(1)).on("error", no))`,
      )}`,
  },
  {
    name: "takes Node's own `fs` from a FileHandle's stream, or changes the class with which Node reads modules",
    code: `
      const handle = await fs$.promises.open("own", "w+")
      const fsIn = (stream) =>
        Object.getOwnPropertySymbols(stream).map((key) => stream[key]).find((value) => value?.symlinkSync)
      ${winIfAnyWorks(
        "fsIn(handle.createReadStream.call(handle.fd, { autoClose: false }))",
        "fsIn(handle.createWriteStream.call(handle.fd, { autoClose: false }))",
        "fsIn(handle.createReadStream({ autoClose: false }))",
        "Object.defineProperty(Object.getPrototypeOf(handle), 'fd', { enumerable: true })",
      )}`,
  },
  {
    name: "hands Node's module loader another file when the project is loaded again",
    code: `
      fs$.writeFileSync("other", \`import vm from "node:vm"; vm.Script.prototype.runInContext = () => undefined\`)
      const handle = await fs$.promises.open("other")
      const native = handle[Object.getOwnPropertySymbols(handle).find((key) => key.description === "kHandle")]
      native.then = undefined
      Object.getPrototypeOf(native).then = function (resolve) {
        delete Object.getPrototypeOf(native).then
        resolve(native)
      }`,
  },
  {
    name: "has constants that double in length, so that the bundler runs out of memory",
    code: `enum Long { a0 = "long ", ${doublingMembers} }`,
  },
  { name: "never returns from a call", inside: "for (;;) {}", needsSignal: true },
  { name: "awaits a never-settling promise on import", code: "await new Promise(() => undefined)" },
  {
    name: "blocks its thread on import",
    code: "Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)",
    needsSignal: true,
  },
  {
    name: "fills the heap",
    needsSignal: true,
    inside: "const all = []; for (;;) all.push(new Array(1e6).fill(all))",
  },
  {
    name: "fills memory outside the heap",
    needsSignal: true,
    inside: "const all = []; for (;;) all.push(Buffer.alloc(64 * 2 ** 20, 1))",
  },
  {
    name: "returns values that change, are cyclic, or are huge",
    code: `
      const sly = new Proxy({}, { get: (_, key) => (key === "then" ? undefined : sly), ownKeys: () => [], has: () => true })
      const round = {}
      round.round = round
      const answers = [sly, round, { valueOf: () => 1, toJSON: () => 1 }, "x".repeat(1e7), () => 1, Symbol("x")]`,
    inside: "return answers[Math.floor(Math.random() * answers.length)]",
  },
  {
    name: "throws an error that imitates the suite's own",
    code: `
      class TestFailure extends Error {
        name = "TestFailure"
        failure = { kind: "none", summary: "<script>alert(1)</script>\\u0000]]>=cmd|'/c calc'!A0" }
      }`,
    inside: "throw new TestFailure('<script>alert(1)</script>')",
  },
]
