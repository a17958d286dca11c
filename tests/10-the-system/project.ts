import * as z from "zod"
import { same, show, subject } from "#suite"
import { command, simple, value } from "../01-kv-server/project.ts"
import { servers } from "../raft/build.ts"
import { service } from "../raft/shapes.ts"
import type { Cluster, Json } from "../../projects/03-planning/contract.ts"
import type { MachineState, Project, Request, RespValue } from "../../projects/10-the-system/contract.ts"

export { bulk, command, integer } from "../01-kv-server/project.ts"

const node = z.looseObject({
  id: z.string(),
  currentTerm: z.number(),
  log: z.object({ entries: z.array(z.unknown()) }),
})
const output = z.discriminatedUnion("type", [
  z.object({ type: z.literal("save"), before: node, after: node }),
  z.object({ type: z.literal("send"), message: z.looseObject({ type: z.string(), to: z.string() }) }),
  z.object({ type: z.literal("reply"), client: z.unknown(), reply: value }),
  z.object({ type: z.literal("resetElectionTimer") }),
])

export const project = subject<Project>({
  exports: {
    machine: "value",
    maxSessions: "value",
    toRequest: "function",
    startReplica: "function",
    handle: "function",
    handleAll: "function",
    ServerEngine: "class",
    openJournal: "function",
    startServer: "function",
    startWith: "function",
    connectCluster: "function",
    listen: "function",
    consoleCommands: "function",
  },
  returns: {
    startReplica: z.object({ node, service }),
    handle: z.object({ replica: z.object({ node, service }), outputs: z.array(output) }),
  },
})

/** The addresses of up to five servers. */
export const addresses: Cluster = Object.fromEntries(
  servers(5).map((id, i) => [
    id,
    {
      raft: { host: "10.0.0.1", port: 7001 + i },
      client: { host: `10.0.0.${i + 1}`, port: 8001 + i },
    },
  ]),
)

export const ok = simple("OK")

export const plain = (line: string): Request => ({ type: "plain", command: command(line) })
export const open: Request = { type: "open" }
export const once = (session: string, sequence: number, line: string): Request => {
  return { type: "once", session, sequence, command: command(line) }
}

const machineState = z.object({
  store: z.unknown(),
  applied: z.number(),
  opened: z.number(),
  sessions: z.record(z.string(), z.object({ sequence: z.number(), reply: value.nullable(), used: z.number() })),
})

/** The machine under test and its state. */
export class Machine {
  #state: MachineState = project.machine.initial

  /** The shape is checked only on access, because checking it after every request would dominate the run time. */
  get state(): MachineState {
    checkShape(machineState, this.#state, "state")
    return this.#state
  }

  set state(state: MachineState) {
    this.#state = state
  }

  /** Applies a request and returns the reply. */
  do(request: Json | Request): RespValue {
    // Copy the request as plain data, as if it had been read from a log.
    const json = JSON.parse(JSON.stringify(request)) as Json
    const { state, result } = project.machine.apply(this.#state, json)
    checkShape(value, result, "result")
    this.#state = state
    return result
  }

  /** Applies a request and checks the reply. */
  answers(request: Json | Request, expected: RespValue, scenario: string): void {
    same(this.do(request), expected, scenario)
  }
}

function checkShape(shape: z.ZodType, given: unknown, name: string): void {
  const [issue] = shape.safeParse(given).error?.issues ?? []
  const path = [name, ...(issue?.path ?? [])].join(".")
  if (issue) same(issue.message, "the contract's shape", `machine.apply, at ${path}: ${show(given)}`)
}

/** Whether `reply` is an error starting with `word`. */
export function isError(reply: RespValue | undefined, word: string): boolean {
  return reply?.type === "error" && reply.value.split(" ")[0] === word
}
