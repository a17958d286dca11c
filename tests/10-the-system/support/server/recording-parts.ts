/**
 * Fake parts for `startWith`, which builds a server from a codec, a disk, an engine and so on. The fakes record their
 * calls, and can be told to fail.
 */
import { setTimeout as wait } from "node:timers/promises"
import * as z from "zod"
import { turn, type After } from "#suite"
import type { Cluster } from "../../../../projects/10-the-system/contract.ts"
import { server } from "../../../support/raft/build.ts"
import { tempFolder } from "../../../support/real-cluster/cluster.ts"
import { project } from "../project.ts"

interface Options {
  /** The list to which each call of a part is added. */
  readonly calls?: string[]
  /** The part that fails, with the message `injected failure`. */
  readonly fails?: "open rejects" | "start rejects" | "start throws" | "commands throws" | "close throws"
  /** Whether `start` delays its result until a message has arrived from another server, for at most 150 ms. */
  readonly isSlow?: boolean
  /** Whether the engine calls `onBroken` immediately after the promise from `start` has resolved. */
  readonly breaksAtOnce?: boolean
}

/** Starts a server with `startWith`, whose argument `parts` (the disk, the engine and so on) only records its calls. */
export async function startWithFakeParts(
  after: After,
  cluster: Cluster,
  id: string,
  { calls = [], fails, isSlow = false, breaksAtOnce = false }: Options = {},
) {
  const onBrokenCallbacks: ((error: unknown) => void)[] = []
  const sendCallbacks: ((message: Note) => void)[] = []
  let isDecoded = false

  const record = (call: string): void => {
    calls.push(call)
  }
  const failIf = (failure: Options["fails"]): void => {
    if (fails === failure) throw new Error("injected failure")
  }
  const nothing = (): void => undefined

  const engine = {
    node: server(id, { voters: [id] }),
    put: nothing,
    pause: nothing,
    resume: nothing,
    close: () => record("close the engine"),
  }

  const disk = {
    close: () => {
      record("close the disk")
      failIf("close throws")
    },
  }

  const started = await project.startWith<Note, typeof disk, typeof engine>(
    { cluster, id, data: tempFolder(after) },
    {
      codec: {
        encode: (message) => Buffer.from(JSON.stringify(message)),
        decode: (bytes) => {
          isDecoded = true
          return packet.parse(JSON.parse(Buffer.from(bytes).toString()))
        },
      },
      open: () => {
        if (fails === "open rejects") return Promise.reject(new Error("injected failure"))
        record("open")
        const unlock = () => turn().then(() => record("unlock"))
        return Promise.resolve([disk, unlock])
      },
      start: (_, send, onBroken) => {
        failIf("start throws")
        return turn().then(async () => {
          for (let i = 0; isSlow && !isDecoded && i < 30; i++) await wait(5)
          failIf("start rejects")

          record("start")
          sendCallbacks.push(send)
          onBrokenCallbacks.push(onBroken)
          if (breaksAtOnce) process.nextTick(onBroken, new Error("injected failure"))
          return engine
        })
      },
      receive: (to, { type, from }) =>
        record(to === engine ? `receive ${type} from ${from}` : "receive without the engine"),
      ask: (_engine, _command, answer, connection) => answer({ type: "integer", value: String(connection) }),
      commands: () => {
        failIf("commands throws")
        return {
          quiet: { usage: "quiet", help: "says nothing", run: () => "" },
          greet: { usage: "greet <names>", help: "greets", run: (names) => `hello ${names.join()} ☃` },
        }
      },
      maxCommandBytes: 30_000,
    },
  )
  after(() => started.close())

  return {
    server: started,
    engine,
    calls,
    send: (message: Note) => sendCallbacks[0]?.(message),
    breakWith: (error: unknown) => onBrokenCallbacks[0]?.(error),
  }
}

const packet = z.object({ type: z.literal("Note"), from: z.string(), to: z.string() })
type Note = z.infer<typeof packet>
