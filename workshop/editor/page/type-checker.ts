/** Asks the type checker's worker (`worker/types-worker.ts`) about the student's files. */
import type { TypesAnswers, TypesRequest } from "../protocol.ts"
import { data } from "./data.ts"
import type { Work } from "./work.ts"

export class TypeChecker {
  readonly #work: Work
  #worker: Worker | undefined

  constructor(work: Work) {
    this.#work = work
  }

  /** TypeScript is large, so it is loaded only for the first question. If it cannot be, no question is answered. */
  ask<Kind extends keyof TypesAnswers>(kind: Kind, path: string, at = 0): Promise<TypesAnswers[Kind]> {
    this.#worker ??= new Worker(`${data.workerFolder}/types-worker.js`, { type: "module" })

    const { port1, port2 } = new MessageChannel()
    this.#worker.postMessage({ kind, path, at, files: this.#work.sources } satisfies TypesRequest, [port2])

    return new Promise((resolve) => {
      port1.onmessage = ({ data: answer }: MessageEvent<TypesAnswers[Kind]>) => {
        port1.close()
        resolve(answer)
      }
    })
  }
}
