/** Tests the soak test, which injects faults into a real cluster under load, and the checks that it relies on. */
import { expect, test } from "vitest"
import { makeTempFolder } from "#host/temp-folders"
import { checkPipeline } from "../../maintenance/soak/pipelines.ts"
import { planFaults, runSoak, type PlannedFault } from "../../maintenance/soak/run-soak.ts"

/** Checks commands, separated by "; ", against replies in RESP. A single digit stands for a bulk string. */
function check(lines: string, replies: readonly string[]) {
  const commands = lines.split("; ").map((line) => line.split(" "))
  const encoded = replies.map((reply) => (/^\d$/.test(reply) ? `$1\r\n${reply}\r\n` : `${reply}\r\n`))
  return checkPipeline(commands, encoded)
}

test("a pipeline's replies must fit the order of its commands", () => {
  expect(check("INCR k; GET k; DEL k; GET k", [":1", "1", ":1", "$-1"])).toBe(4)
  expect(check("INCR k; GET k; INCR k; GET k", ["-TRYAGAIN x", "$-1", "-UNKNOWN x", "1"])).toBe(1)

  expect(() => check("INCR k; GET k; DEL k", [":1", "$-1", ":1"])).toThrow("command 2 ")
  expect(() => check("GET k; INCR k", ["1", ":1"])).toThrow("command 1 ")
  expect(() => check("GET total; GET total", ["7", "6"])).toThrow("command 2 ")
})

test("a seed determines the list of faults", () => {
  const plan = ({ seed, project }: { seed: number; project: 10 | 11 }) => planFaults(seed, project, 10)

  const faults = plan({ seed: 7, project: 11 })
  expect(faults).toEqual(plan({ seed: 7, project: 11 }))
  expect(faults).not.toEqual(plan({ seed: 8, project: 11 }))

  const kindsInProject10 = plan({ seed: 7, project: 10 }).map(({ kind }) => kind)
  for (const kind of ["lost folder", "members", "transfer"]) expect(kindsInProject10).not.toContain(kind)
})

async function soak(faults: readonly PlannedFault[], { seed, bug }: { seed: number; bug?: string }): Promise<string> {
  const trace: string[] = []
  const { violation } = await runSoak({ project: 11, seed, bug, faults, folder: makeTempFolder("soak") }, (line) =>
    trace.push(line),
  )
  return violation ? [violation.message, ...trace].join("\n") : "all is well"
}

const longTimeout = { timeout: 1_200_000 }

test("three servers lose no data during five kinds of faults in quick succession", longTimeout, async () => {
  const onLeader = { on: [0], after: 20, lasts: 400 }
  const onFollower = { ...onLeader, on: [1] }

  const faults: readonly PlannedFault[] = [
    { kind: "kill", ...onLeader },
    { kind: "cut off", ...onLeader },
    { kind: "full disk", ...onLeader },
    { kind: "transfer", ...onLeader },
    { kind: "lost folder", ...onFollower },
  ]

  const seed = 3 // with a secret, and with leases for reads

  expect(await soak(faults, { seed })).toBe("all is well")
})

test("a planted bug is found", longTimeout, async () => {
  const faults = [{ kind: "missing files", on: [1], after: 0, lasts: 0 }] as const
  expect(await soak(faults, { seed: 0, bug: "starts-without-folder" })).toMatch(/^n\d\b.* id\b/)
})
