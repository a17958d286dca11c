/** A model of the key-value store. Tests compare its replies with those of the state machines of projects 1 and 10. */
import { assertTrue, assertMatches, show } from "#suite"
import type { Command, RespValue } from "../../../projects/01-kv-server/contract.ts"
import { array, bulk, integer, nothing, simple } from "./values.ts"

/** An expected error reply. `start` is the text with which the real reply must begin. */
export const error = (start: string): RespValue => ({ type: "error", value: start })

/** Fails unless the reply is the expected one. An error reply only has to start with the expected text. */
export function assertReply(got: RespValue, expected: RespValue, scenario: string): void {
  if (expected.type !== "error") return assertMatches(got, expected, scenario)
  if (got.type === "error" && got.value.startsWith(expected.value)) return
  assertTrue(false, { scenario, expected: `an error reply starting with ${show(expected.value)}`, got: show(got) })
}

/** A simple store. It assumes the right number of arguments, small integers, and no pattern but `*`. */
export class StoreModel {
  readonly #values = new Map<string, string>()

  do({ name, args }: Command): RespValue {
    const [key = "", first = "", second = ""] = args
    const values = this.#values
    const value = values.get(key)

    switch (name.toUpperCase()) {
      case "PING":
        return args.length === 0 ? simple("PONG") : bulk(key)
      case "ECHO":
        return bulk(key)
      case "GET":
        return value === undefined ? nothing : bulk(value)
      case "SET":
        values.set(key, first)
        return simple("OK")
      case "DEL": {
        const sizeBefore = values.size
        for (const arg of args) values.delete(arg)
        return integer(sizeBefore - values.size)
      }
      case "EXISTS":
        return integer(args.filter((arg) => values.has(arg)).length)
      case "INCR":
        return this.#add(key, "1")
      case "INCRBY":
        return this.#add(key, first)
      case "CAS":
        if (value === first) values.set(key, second)
        return integer(value === first ? 1 : 0)
      case "KEYS": {
        const keys = [...values.keys()].toSorted()
        return array(...keys.map(bulk))
      }
      default:
        return error("ERR unknown command")
    }
  }

  #add(key: string, by: string): RespValue {
    const current = this.#values.get(key) ?? "0"
    const isInteger = (text: string) => /^-?\d+$/.test(text)
    if (!isInteger(current) || !isInteger(by)) return error("ERR value is not an integer or out of range")

    const sum = Number(current) + Number(by)
    this.#values.set(key, String(sum))
    return integer(sum)
  }
}

/** Whether every character in a reply is a byte, so that `encode` accepts it. */
export const isBytes = (reply: RespValue): boolean => !/[\u0100-\uffff]/.test(JSON.stringify(reply))
