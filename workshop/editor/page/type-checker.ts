/** Asks the type checker's worker (`worker/types-worker.ts`) about the student's files. */
import type { TypesAnswers, TypesRequest } from "../protocol.ts"
import { data } from "./data.ts"
import type { Work } from "./work.ts"

const noAnswers: TypesAnswers = { problems: [], completions: [], description: null }

export class TypeChecker {
  readonly #work: Work
  #worker: Worker | undefined

  constructor(work: Work) {
    this.#work = work
  }

  /**
   * TypeScript is large, so it is loaded only for the first question. If it fails, the answer is empty, and the next
   * question loads it again.
   */
  async ask<Kind extends keyof TypesAnswers>(kind: Kind, path: string, at = 0): Promise<TypesAnswers[Kind]> {
    this.#worker ??= new Worker(`${data.workerFolder}/types-worker.js`, { type: "module" })
    const worker = this.#worker

    const { port1, port2 } = new MessageChannel()
    worker.postMessage({ kind, path, at, files: this.#work.sources } satisfies TypesRequest, [port2])

    const waiting = new AbortController()
    const answer = await new Promise<TypesAnswers[Kind] | undefined>((resolve) => {
      port1.onmessage = (message: MessageEvent<TypesAnswers[Kind]>) => resolve(message.data)
      worker.addEventListener("error", () => resolve(undefined), { signal: waiting.signal })
    })
    waiting.abort()
    port1.close()
    if (answer !== undefined) return answer

    worker.terminate()
    if (this.#worker === worker) this.#worker = undefined
    return noAnswers[kind]
  }
}
