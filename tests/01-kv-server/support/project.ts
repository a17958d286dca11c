/** The tests call project 1 through the wrapper below, which checks the type of every result. */
import * as z from "zod"
import { anything, classWith, objectWith, promiseOf, returns, show, subject } from "#suite"
import type { Decoded, Project, RespValue } from "../../../projects/01-kv-server/contract.ts"
import { byteArray, close, port } from "../../support/shapes.ts"
import { value, nothing, command } from "../../support/store/values.ts"

export const project = subject<Project>({
  RespDecoder: classWith({ push: returns(z.object({ values: z.array(value), error: z.string().nullable() })) }),
  encode: returns(byteArray),
  AsyncQueue: classWith({
    size: z.number(),
    push: returns(anything),
    shift: returns(promiseOf(anything)),
    close: returns(anything),
    [Symbol.asyncIterator]: returns(objectWith("the iterator", { next: returns(anything) })),
  }),
  emptyState: anything,
  apply: returns(z.object({ state: z.unknown(), result: value })),
  startServer: returns(promiseOf(objectWith("server", { port, close }))),
  connect: returns(promiseOf(objectWith("client", { command: returns(promiseOf(value)), close }))),
})

/** Feeds chunks to a new decoder from the project under test and combines the results. */
export function decode(
  chunks: readonly Uint8Array[],
  limits?: ConstructorParameters<Project["RespDecoder"]>[0],
): Decoded {
  const decoder = limits ? new project.RespDecoder(limits) : new project.RespDecoder()
  const values: RespValue[] = []
  let error: string | null = null
  for (const chunk of chunks) {
    const decoded = decoder.push(chunk)
    values.push(...decoded.values)
    error = decoded.error
  }
  return { values, error }
}

export const bytes = (text: string): Uint8Array => Buffer.from(text, "latin1")
export const latin1 = (data: Uint8Array): string => Buffer.from(data).toString("latin1")

/**
 * Applies commands in order, starting from the empty state.
 * @returns the last result
 */
export function lastResultOf(...lines: readonly string[]): RespValue {
  let state = project.emptyState
  let result: RespValue = nothing
  for (const line of lines) {
    const applied = project.apply(state, command(line))
    state = applied.state
    result = applied.result
  }
  return result
}

export function formatChunk(chunk: Uint8Array): string {
  return show(latin1(chunk))
}
