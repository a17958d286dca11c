import type { Json, RaftNode } from "../contract.ts"

/** Given. Formats the end of a server's log for a console, one line per entry. */
export function formatLog({ log, commitIndex }: Pick<RaftNode, "log" | "commitIndex">): string {
  const lines = log.entries.map(({ term, command }, i) => {
    const index = log.base.index + i + 1
    const mark = index <= commitIndex ? "committed" : ""
    return `${String(index).padStart(6)}  term ${String(term)}  ${mark.padEnd(9)}  ${formatCommand(command)}`
  })
  return lines.slice(-20).join("\n") || "the log is empty"
}

export function formatCommand(command: Json): string {
  return typeof command === "string" ? command : JSON.stringify(command).slice(0, 100)
}
