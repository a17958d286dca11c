/** Formats a counterexample to linearizability as text for the terminal. */
import type { Operation } from "../../../projects/09-simulation/contract.ts"

const columns = 64

/**
 * Explains operations that have no valid order. A diagram shows one line per client, with its operations on a common
 * time axis, from `[` to `]`, or to `…` if there was no reply. A description of each operation follows.
 */
export function explain(operations: readonly Operation[]): string {
  const times = operations.flatMap(({ invoked, returned }) => [invoked, returned ?? invoked])
  const start = Math.min(...times)
  const end = Math.max(...times)
  const duration = Math.max(end - start, 1e-9) // never zero
  const column = (time: number) => Math.round(((time - start) / duration) * (columns - 1))

  const clients = [...new Set(operations.map(({ client }) => client))]
  const widest = Math.max(...clients.map(({ length }) => length))
  const lines = clients.map((client) => {
    const line = Array<string>(columns).fill(" ")
    for (const [i, operation] of operations.entries()) {
      if (operation.client === client) draw(line, operation, String(i + 1), column)
    }
    return `${client.padEnd(widest)} ${line.join("").trimEnd()}`
  })

  const heading = "These operations have no valid order, whatever else happened to this key:"
  const descriptions = operations.map((operation, i) => `${i + 1}. ${describe(operation)}`)
  return [heading, "", ...lines, "", ...descriptions].join("\n")
}

function draw(line: string[], { invoked, returned }: Operation, name: string, column: (time: number) => number): void {
  const from = column(invoked)
  const to = returned === null ? columns - 1 : column(returned)
  for (let at = from; at <= to; at++) line[at] = "-"

  const fitsInside = to - from > name.length
  const nameStart = fitsInside ? from + 1 : to + 1
  for (let i = 0; i < name.length; i++) line[nameStart + i] = name.charAt(i)

  line[to] = returned === null ? "…" : "]"
  line[from] = "["
}

/** Describes an operation, as in `c1 writes 2 to k1; invoked at 10, returned at 20`. */
function describe(operation: Operation): string {
  const { client, invoked, returned } = operation
  const end = returned === null ? "never returned" : `returned at ${formatTime(returned)}`
  return `${client} ${describeCommand(operation)}; invoked at ${formatTime(invoked)}, ${end}`
}

function describeCommand(operation: Operation): string {
  const { key } = operation
  switch (operation.type) {
    case "read":
      return operation.returned === null ? `reads ${key}` : `reads ${key}: ${formatValue(operation.result)}`
    case "write":
      return `writes ${formatValue(operation.value)} to ${key}`
    case "cas": {
      const command = `sets ${key} from ${formatValue(operation.expected)} to ${formatValue(operation.value)}`
      if (operation.done === null) return command
      return `${command}: ${operation.done ? "succeeded" : "failed"}`
    }
  }
}

function formatValue(value: string | null): string {
  return value ?? "nothing"
}

function formatTime(time: number): string {
  return String(Math.round(time * 1000) / 1000)
}
