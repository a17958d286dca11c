/** Asks the type checker's worker (`worker/types-worker.ts`) about the student's files. */
import { planningIndex } from "../../course/editor-projects.ts"
import type { TypesAnswers, TypesRequest } from "../protocol.ts"
import type { Work } from "./work.ts"

const noAnswers: TypesAnswers = { problems: [], completions: [], description: null, call: null }

export class TypeChecker {
  readonly #work: Work
  #script: string | undefined
  #worker: Worker | undefined

  constructor(work: Work) {
    this.#work = work
  }

  get isStarted(): boolean {
    return this.#script !== undefined
  }

  /** The first answer takes seconds, so this asks a question before the student does. */
  async start(script: string): Promise<void> {
    this.#script = script
    await this.ask("problems", planningIndex)
  }

  /** Before `start`, the answer is empty. So it is if TypeScript fails, and the next question then starts it again. */
  async ask<Kind extends keyof TypesAnswers>(kind: Kind, path: string, at = 0): Promise<TypesAnswers[Kind]> {
    if (this.#script === undefined) return noAnswers[kind]

    this.#worker ??= new Worker(this.#script, { type: "module" })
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
