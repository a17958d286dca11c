import { setTimeout as wait } from "node:timers/promises"
import * as z from "zod"
import { turn, type After } from "#suite"
import type { Cluster } from "../../../projects/10-the-system/contract.ts"
import { server } from "../../raft/build.ts"
import { folder } from "../sockets/cluster.ts"
import { project } from "../project.ts"

interface Options {
  /** Receives the calls of the parts. */
  readonly calls?: string[]
  /** The part that fails, with the message `no luck`. */
  readonly fails?: "open rejects" | "start rejects" | "start throws" | "commands throws" | "close throws"
  /** Whether `start` waits a while for a message to be decoded. */
  readonly isSlow?: boolean
  /** Whether the engine calls `onBroken` as soon as the caller of `start` has got it. */
  readonly breaksAtOnce?: boolean
}

/** Starts a server whose parts only record their calls. */
export async function startParts(
  after: After,
  cluster: Cluster,
  id: string,
  { calls = [], fails, isSlow = false, breaksAtOnce = false }: Options = {},
) {
  const breaks: ((error: unknown) => void)[] = []
  const sends: ((message: Note) => void)[] = []
  let isDecoded = false
  const nothing = (): void => undefined
  const engine = {
    node: server(id, { voters: [id] }),
    put: nothing,
    pause: nothing,
    resume: nothing,
    close: () => void calls.push("close the engine"),
  }
  const disk = {
    close: () => {
      calls.push("close the disk")
      if (fails === "close throws") throw new Error("no luck")
    },
  }
  const started = await project.startWith<Note, typeof disk, typeof engine>(
    { cluster, id, data: folder(after) },
    {
      codec: {
        encode: (message) => Buffer.from(JSON.stringify(message)),
        decode: (bytes) => {
          isDecoded = true
          return packet.parse(JSON.parse(Buffer.from(bytes).toString()))
        },
      },
      open: () => {
        if (fails === "open rejects") return Promise.reject(new Error("no luck"))
        calls.push("open")
        return Promise.resolve([disk, () => turn().then(() => void calls.push("unlock"))])
      },
      start: (_, send, onBroken) => {
        if (fails === "start throws") throw new Error("no luck")
        return turn().then(async () => {
          for (let i = 0; isSlow && !isDecoded && i < 30; i++) await wait(5)
          if (fails === "start rejects") throw new Error("no luck")
          calls.push("start")
          sends.push(send)
          breaks.push(onBroken)
          if (breaksAtOnce) process.nextTick(onBroken, new Error("no luck"))
          return engine
        })
      },
      receive: (to, { type, from }) =>
        void calls.push(to === engine ? `receive ${type} from ${from}` : "receive without the engine"),
      ask: (_engine, _command, answer, connection) => answer({ type: "integer", value: String(connection) }),
      commands: () => {
        if (fails === "commands throws") throw new Error("no luck")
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
    send: (message: Note) => sends[0]?.(message),
    breakWith: (error: unknown) => breaks[0]?.(error),
  }
}

const packet = z.object({ type: z.literal("Note"), from: z.string(), to: z.string() })
type Note = z.infer<typeof packet>
