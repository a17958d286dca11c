import type { Json } from "../../01-kv-server/contract.ts"
import type { StateMachine } from "../../06-consensus/contract.ts"

/**
 * A client's request, as a command in the log. The id distinguishes writes in a trace. All reads have the same id. A
 * real log has identical commands too, and a Raft that confuses them should fail here.
 */
export type Command = { readonly id: string; readonly key: string } & (
  | { readonly type: "read" }
  | { readonly type: "write"; readonly value: string }
  | { readonly type: "cas"; readonly expected: string | null; readonly value: string }
)

export type Values = Readonly<Record<string, string>>

/** For a read, the value; for a cas, whether it succeeded; for a write, `null`. */
export type Result = string | boolean | null

/** Provided. A small version of project 1's key-value store. */
export const store: StateMachine<Values, Result> = {
  initial: {},
  apply: (values, command) => {
    // The log may also contain entries that no client has proposed, such as no-ops.
    if (!isCommand(command)) return { state: values, result: null }
    const { key } = command
    const value = Object.hasOwn(values, key) ? (values[key] ?? null) : null
    switch (command.type) {
      case "read":
        return { state: values, result: value }
      case "write":
        return { state: { ...values, [key]: command.value }, result: null }
      case "cas":
        return value === command.expected
          ? { state: { ...values, [key]: command.value }, result: true }
          : { state: values, result: false }
    }
  },
}

function isCommand(json: Json): json is Command {
  return typeof json === "object" && json !== null && "id" in json && "key" in json && "type" in json
}
