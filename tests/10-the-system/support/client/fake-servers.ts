/** What the tests of the client share: clients, and fake servers that fail in every way that the rules mention. */
import { awaiting, TestFailure, assertTrue, type After } from "#suite"
import type { Address, ClusterClient, ClusterClientOptions } from "../../../../projects/10-the-system/contract.ts"
import { project } from "../project.ts"
import { ScriptedServer, type Script } from "./resp.ts"
import { trafficOf } from "./traffic.ts"

export function connectClient(after: After, options: ClusterClientOptions): ClusterClient {
  trafficOf(after).beginClient(options.addresses)
  const made = project.connectCluster(options)
  after(() => made.close())
  return made
}

/** A sample of reading and writing commands. The client must treat them all alike. */
export const sampleCommands = [
  "SET a 1",
  "GET a",
  "EXISTS a",
  "KEYS *",
  "DEL a",
  "CAS a 1 2",
  "INCR n",
  "PING",
] as const

export const increment = (client: ClusterClient) => awaiting("the reply to INCR n", client.command("INCR", "n"))

/**
 * The name of the error that a command has rejected with. Like `assertRejects`, it also accepts the name of the error's
 * class.
 */
export function errorNameOf(error: unknown): string {
  if (error instanceof TestFailure || !(error instanceof Error)) throw error
  return error.name === "Error" ? error.constructor.name.replace(/\d+$/, "") : error.name
}

/** Resolves to `a result`, or to the name of the error that the command rejects with. */
export const outcomeOf = (command: Promise<unknown>): Promise<string> => command.then(() => "a result", errorNameOf)

export const isSessionOpen = (words: readonly string[]): boolean => words[1] === "OPEN"

/** Opens a session with a new name for each SESSION OPEN, and follows `script` for everything else. */
export function withSessions(script: Script): Script {
  let nextSession = 7
  return (words) => {
    if (!isSessionOpen(words)) return script(words)

    const name = String(nextSession++)
    return `$${name.length}\r\n${name}\r\n`
  }
}

/** Starts a fake leader, which opens sessions (named 7, 8 and so on) and follows `script` for every other command. */
export const startLeader = (after: After, script: Script) => ScriptedServer.start(after, withSessions(script))

/** Returns a script that gives the replies in order, then repeats the last one. */
export function replyInOrder(...answers: readonly string[]): Script {
  let calls = 0
  return () => {
    const index = Math.min(calls, answers.length - 1)
    calls++
    return answers[index] ?? "silence"
  }
}

/** The commands a server received, except those that open sessions. */
export const commandsSentTo = (server: ScriptedServer): readonly string[] =>
  server.received.filter((words) => !isSessionOpen(words)).map((words) => words.join(" "))

/** A redirect to the given address. 3999 is an arbitrary hash slot, which the client must ignore. */
export const moved = ({ host, port }: Address): string => `-MOVED 3999 ${host}:${port}\r\n`

export const noLeader = "-CLUSTERDOWN no leader\r\n"

/**
 * The ways in which an attempt can fail immediately, apart from MOVED. `mayHaveRun` says whether the command may have
 * been executed all the same.
 */
export const failures = [
  { name: "CLUSTERDOWN", answer: noLeader, mayHaveRun: false },
  { name: "TRYAGAIN", answer: "-TRYAGAIN overwritten\r\n", mayHaveRun: false },
  { name: "UNKNOWN", answer: "-UNKNOWN not in time\r\n", mayHaveRun: true },
  { name: "a broken connection", answer: "hang up", mayHaveRun: true },
] as const

/**
 * Runs `attempt` with a `timeoutMs` of 100 ms, and doubles the timeout until the attempt succeeds. On a busy machine, a
 * short timeout may run out before the scenario has been played to its end.
 *
 * The test fails if 1.6 seconds are not enough. The limit is 6.4 seconds if this process has missed many ticks of a
 * timer, which shows that the machine is busy.
 * @param attempt  returns null if it succeeded, and otherwise what happened instead of `expected`
 */
export async function withLongEnoughTimeout(
  { scenario, expected }: { readonly scenario: string; readonly expected: string },
  attempt: (timeoutMs: number) => Promise<string | null>,
): Promise<void> {
  for (let timeoutMs = 100; ; timeoutMs *= 2) {
    const begin = performance.now()
    let tickedMs = 0
    const timer = setInterval(() => (tickedMs += 50), 50).unref()
    const instead = await attempt(timeoutMs).finally(() => clearInterval(timer))
    if (instead === null) return

    const elapsedMs = performance.now() - begin
    const wasHeldUp = tickedMs + 100 < 0.7 * elapsedMs
    const maxTimeoutMs = wasHeldUp ? 6_400 : 1_600
    assertTrue(timeoutMs < maxTimeoutMs, {
      scenario: `${scenario}; \`timeoutMs\` is ${timeoutMs} ms`,
      expected,
      got: instead,
    })
  }
}

/** Gives more time to a test that calls `withLongEnoughTimeout`. */
export const withTimeForRepeats = { timeFactor: 4 }
