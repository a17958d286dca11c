import { readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { alertsIn } from "../classroom/grade/alerts.ts"
import { filesIn } from "../lib/files.ts"
import { root } from "../lib/stages.ts"

const alertsFor = (path: string, text: string, graded = Number(/\/(\d+)-/.exec(path)?.[1])) =>
  alertsIn(new Map([[path, Buffer.from(text)]]), [path], graded)

test("our solutions and third-party solutions raise no alerts", async () => {
  const files = [...filesIn("solutions"), ...filesIn("tests").filter((path) => path.includes("/others/"))]
  const sources = files.filter((path) => /\d\d-.*\.ts$/.test(path))
  for (const path of sources)
    expect(
      await alertsFor(path.replace(/^(solutions|tests)/, "projects"), readFileSync(join(root, path), "utf8")),
    ).toEqual([])
  expect(sources.length).toBeGreaterThan(50)
})

const odd = `
    Reflect.get(x, "y")
    new Proxy(x, {})
    const f = Object
    Object["keys"](x)
    Object.defineProperty(x, "y", {})
    const { defineProperty } = x
    x["__proto__"] = 1
    x["con" + "structor"]
    x[\`\${y}structor\`]
    x.\\u0063onstructor
    globalThis.y = 1
    const a = { get b() { return 1 } }
    const b = { toJSON: () => 1 }
    const c = { then() {} }
    x.toString = () => 1
    class A { valueOf() { return 1 } }
    x.f\`y\`
    class C { get b() { return 1 } }
    x[name](1)
    const s = { [Symbol.toPrimitive]: 1 }
    let count = 0
    class B { static calls = 0 }
    const next = (() => { let n = 0; return () => n++ })()
    class D { write() {} }; const diary = new D()
    const diaries = [new WeakMap()]
    const tickets = Array(9).keys()
    const digits = { each: /x/g }
    export { throws } from "node:assert"
    try { x.push(1) } catch { x.concat(1) }
    new x.CallTracker()
    new Error().stack
    await x
    Date.now()
    performance.now()
    process.exit()
    export { default } from "node:util"
    export { inspect } from "node:util"
    import "node:fs"
    export * from "./answers.json"
    const recorded = "kkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkk"
    const schedule = "t1d0d0d1p1t2d3d6"
    const numbers = [1, 2, 3, 4, 5, 6, 7, 8, 9, 0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 0, 1]
    const text = \`kkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkk\`
    import "#05-log-replication"
    export { answers } from "#03-planning"
    x.constructor.prototype // eslint-disable-line
    eval("1")
    workshopModules
    new WeakRef(x)
    x._handle`

test("every unusual line raises an alert", async () => {
  const lines = odd.split("\n").filter((line) => line.trim() !== "")
  const known = "const [x, y, name] = [{}, {}, {}]\n" // an undeclared name would raise an alert by itself
  const shown = await Promise.all(lines.map((line) => alertsFor("projects/04-the-log/index.ts", known + line)))
  expect(lines.filter((_, i) => shown[i]?.length === 0)).toEqual([])
})

test("long and deeply nested code is analysed quickly", async () => {
  const text = `export const deep = ${"!".repeat(2_000)}[${'"", '.repeat(10_000)}]` // with a descendant selector, this would take minutes
  expect(await alertsFor("projects/04-the-log/index.ts", text)).not.toEqual([])
})

test("other files cannot be used to bypass the import restrictions for projects 4 to 8", async () => {
  const text = 'export { explore } from "#02-traffic-light"'
  expect(await alertsFor("projects/03-planning/index.ts", text, 8)).toHaveLength(1)
  expect(await alertsFor("projects/03-planning/given/answers.ts", "export const answers = 1", 4)).toHaveLength(1)
  expect(await alertsFor("projects/08-testing/checks.ts", 'export { appendEntries } from "#04-the-log"')).toHaveLength(
    1,
  )
  expect(await alertsFor("projects/own-raft.ts", "export const step = 1", 8)).toHaveLength(1)
})
