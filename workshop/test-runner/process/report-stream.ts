/** Carries reports from a child process to its parent, on a standard output that the project can write to as well. */
import { randomUUID } from "node:crypto"
import { writeSync } from "node:fs"
import type * as z from "zod"
import { hasCode } from "../../lib/files.ts"
import { isSandboxed } from "../sandbox/is-sandboxed.ts"

/** The first byte of a report. Anything before it is output from the project. */
const reportStart = "\0"

/**
 * A random text that is included in every report. The project can write to standard output too, but it cannot forge a
 * report without knowing this text.
 */
const secret = randomUUID()
const write = writeSync // a test may temporarily replace the original
const stdoutDescriptor = 1

/** In characters. The grader keeps hundreds of reports from each sandbox in memory, so those must be small. */
export const maxReportLength = { trusted: 64 * 2 ** 20, sandboxed: 2 ** 19 }

/** A sandbox shortens each text to this many characters, so that an honest report stays within its limit. */
const maxTextLength = 20_000

function shortenText(_key: string, value: unknown): unknown {
  if (typeof value !== "string" || value.length <= maxTextLength) return value
  return `${value.slice(0, maxTextLength / 2)}…${value.slice(-maxTextLength / 2)}`
}

/** Sends a report to the parent. The first one is sent before any project is loaded. */
export function sendReport(message: object): void {
  const json = JSON.stringify(message, isSandboxed ? shortenText : undefined)

  // Avoid Buffer, because buffers share a memory pool that a project could read.
  const bytes = new TextEncoder().encode(`${reportStart}${secret}${json}\n`)

  let written = 0
  while (written < bytes.length) {
    try {
      written += write(stdoutDescriptor, bytes, written)
    } catch (error) {
      if (!hasCode(error, ["EAGAIN"])) throw error // the pipe is full: the parent has not read all of the output yet
    }
  }

  bytes.fill(0) // so that the secret does not stay in memory
}

/**
 * Separates reports from a child process's other output.
 * @returns a function that takes the next chunk of output and returns false if a report is too long
 */
export function reportReader(
  onPrinted: (text: string) => void,
  onReport: (json: string) => void,
  maxLength: number,
): (text: string) => boolean {
  let unread = ""
  /** The child's `secret`. It is taken from the first report, which is sent before any project is loaded. */
  let childSecret: string | undefined

  const readReport = (line: string): void => {
    const report = line.slice(line.lastIndexOf(reportStart) + 1) // the project may have printed the same byte before it
    childSecret ??= report.slice(0, secret.length)
    if (report.startsWith(childSecret)) onReport(report.slice(secret.length))
  }

  const drain = (): void => {
    for (;;) {
      const start = unread.indexOf(reportStart)
      const printed = start === -1 ? unread : unread.slice(0, start)
      if (printed !== "") onPrinted(printed)
      unread = unread.slice(printed.length)

      const end = unread.indexOf("\n")
      if (end === -1) return

      const line = unread.slice(0, end)
      unread = unread.slice(end + 1)
      readReport(line)
    }
  }

  return (text) => {
    // Searching from the start for each chunk of a long report would take minutes.
    const isInsideReport = unread !== "" && !text.includes("\n")
    unread += text
    if (!isInsideReport) drain()
    return unread.length < maxLength
  }
}

/** Returns `undefined` if a report from a sandbox is not JSON, or does not fit the schema. */
export function parseReport<T>(schema: z.ZodType<T>, json: string): T | undefined {
  try {
    return schema.parse(JSON.parse(json))
  } catch {
    return undefined
  }
}
