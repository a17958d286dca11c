/** A minimal client for local servers. It does not depend on a student's RESP code. */
import { createConnection } from "node:net"
import * as z from "zod"
import { repliesIn } from "../../lib/replies.ts"

const status = z.object({
  role: z.string(),
  currentTerm: z.number(),
  leader: z.string().nullable(),
  lastIndex: z.number(),
  /** The terms of the last few entries. A server in another language need not report them. */
  lastTerms: z.array(z.number()).optional(),
  commitIndex: z.number(),
  lastApplied: z.number(),
})

/** A project 10 server's reply to `RAFT status`. */
export type Status = z.infer<typeof status>

/**
 * Asks a local server for its status.
 * @returns `null` if it does not respond within `timeout` milliseconds
 */
export async function askStatus(port: number, timeout: number): Promise<Status | null> {
  const answer = await askConsole(port, ["status"], timeout)
  try {
    return status.parse(JSON.parse(answer ?? ""))
  } catch {
    return null
  }
}

/**
 * Sends a command to a server's console.
 * @returns `null` on error or after `timeout` milliseconds
 */
export async function askConsole(port: number, words: readonly string[], timeout: number): Promise<string | null> {
  const isComplete = (reply: string): boolean => !reply.startsWith("$") || parseBulkString(reply) !== null
  const reply = await send(port, encodeCommand("RAFT", ...words), isComplete, timeout)
  return parseBulkString(reply)
}

/** @returns `null` if the reply is incomplete, or of another type */
function parseBulkString(reply: string): string | null {
  const [, length, answer] = /^\$(\d+)\r\n([^]*)\r\n$/.exec(reply) ?? []
  return answer?.length === Number(length) ? answer : null
}

/**
 * Sends bytes on a new connection.
 * @returns the reply, which may be incomplete if no data arrives for `timeout` milliseconds
 */
export async function send(
  port: number,
  bytes: string,
  isComplete: (reply: string) => boolean = () => false,
  timeout = 60_000,
): Promise<string> {
  const socket = createConnection(port, "127.0.0.1")
    .setEncoding("latin1")
    .on("error", () => undefined)
  socket.setTimeout(timeout, () => socket.destroy()).write(bytes, "latin1")

  let reply = ""
  socket.on("data", (text: string) => {
    reply += text
    if (isComplete(reply)) socket.destroy()
  })

  await new Promise((resolve) => socket.on("close", resolve))
  return reply
}

export function encodeCommand(...words: readonly string[]): string {
  const encoded = words.map((word) => `$${word.length}\r\n${word}\r\n`)
  return `*${words.length}\r\n${encoded.join("")}`
}

/**
 * Sends commands on a new connection without waiting for replies.
 * @returns the replies that arrive, unparsed
 */
export async function pipeline(
  port: number,
  commands: readonly (readonly string[])[],
  timeout?: number,
): Promise<readonly string[]> {
  const bytes = commands.map((words) => encodeCommand(...words)).join("")
  const hasAllReplies = (text: string): boolean => repliesIn(text).length === commands.length
  return repliesIn(await send(port, bytes, hasAllReplies, timeout))
}
