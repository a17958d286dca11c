import type { Json, RaftNode } from "../contract.ts"

const maxLines = 20
const maxCommandLength = 100

/** Provided. Formats the end of a server's log for a console, one line per entry. */
export function formatLog({ log, commitIndex }: Pick<RaftNode, "log" | "commitIndex">): string {
  const lines = log.entries.map(({ term, command }, i) => {
    const index = log.base.index + i + 1
    const status = index <= commitIndex ? "committed" : ""
    return `${String(index).padStart(6)}  term ${String(term)}  ${status.padEnd(9)}  ${formatCommand(command)}`
  })
  return lines.slice(-maxLines).join("\n") || "the log is empty"
}

/** Returns a string as it is, and any other command as JSON, which is truncated if it is long. */
export function formatCommand(command: Json): string {
  return typeof command === "string" ? command : JSON.stringify(command).slice(0, maxCommandLength)
}
