/**
 * Converts clients' commands, which are any JSON values, to the strings that the `--program` protocol carries, and
 * back.
 */
import type { Json } from "../../../projects/03-planning/contract.ts"

/** The commands proposed to one cluster, and the strings that stand for them in an adapter. */
export class Commands {
  readonly #byText = new Map<string, Json>()

  /**
   * Returns the string for a command, and remembers it for `decode`. A string that starts with a letter, digit or
   * underscore stands for itself, and anything else becomes `=` and its JSON. The result is never empty, since many
   * Rafts take an empty command for a no-op entry.
   */
  encode(command: Json): string {
    const text = typeof command === "string" && /^\w/.test(command) ? command : `=${JSON.stringify(command)}`
    if (!this.#byText.has(text)) this.#byText.set(text, command ?? text) // in a log, `null` is a no-op entry
    return text
  }

  /** The string for a command in a log. */
  textOf(command: Json): string {
    return typeof command === "string" && this.#byText.has(command) ? command : this.encode(command)
  }

  /**
   * Returns the command that a string stands for; `undefined` if it was never proposed. Equal commands are returned as
   * the same object, so logs compare quickly.
   */
  decode(text: string | null): Json | undefined {
    return text === null ? null : this.#byText.get(text)
  }
}
