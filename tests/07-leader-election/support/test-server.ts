/**
 * Runs the student's own server as n1, with a fake socket and a fake clock. Everything is synchronous. At the moment
 * when the server sends or prints, the test copies the server's files. That shows whether the server wrote its state to
 * disk first; a real datagram would arrive too late for that.
 */
import { createHook } from "node:async_hooks"
import { createSocket } from "node:dgram"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import {
  anything,
  fail,
  objectWith,
  rethrow,
  returns,
  assertEqual,
  show,
  subject,
  wrapAsExport,
  type After,
} from "#suite"
import type { Message, ServerId } from "../../../projects/03-planning/contract.ts"
import type { Exercise, Server } from "../../../projects/07-leader-election/given/own-server.ts"
import { filesIn, readFiles, writeFiles, type Files } from "../../../workshop/lib/files.ts"
import { FakeClock } from "../../support/fake-clock.ts"
import { message as messageShape } from "../../support/shapes.ts"

const exercise = subject<Exercise>({ startServer: returns(objectWith("server", { propose: returns(anything) })) })

/** The range of election timeouts in rule 26, widened by the tolerance that the rule's fine print allows. */
export const electionMs = { min: 1_400, max: 3_100 }

/**
 * The most timers that a server may have running. A server that never stops its old timers would soon have millions.
 */
const maxTimers = 10

/** When the server sent or printed something, and what its files contained at that moment. */
interface Observation {
  readonly at: number
  /** What a crash at this time would have left in the server's folder. */
  readonly files: Files
}

export interface SentMessage extends Observation {
  readonly message: Message
}

interface PrintedLine extends Observation {
  readonly line: string
}

interface Setup {
  /** What an earlier run has left in the folder. */
  readonly files?: Files | undefined
  readonly ports?: Readonly<Record<ServerId, number>>
}

export class TestServer {
  readonly #clock = new FakeClock()
  readonly #socket = createSocket("udp4")
  readonly #folder = mkdtempSync(join(tmpdir(), "own-server-"))
  readonly #ports: Readonly<Record<ServerId, number>>
  readonly #sent: SentMessage[] = []
  readonly #printed: PrintedLine[] = []
  readonly #server: Server

  constructor(after: After, { files = new Map(), ports = { n1: 4011, n2: 4025, n3: 4017 } }: Setup = {}) {
    after(() => rmSync(this.#folder, { recursive: true }))
    after(() => this.#socket.close())
    writeFiles(this.#folder, files)

    this.#ports = ports
    this.#socket.send = (data: unknown, ...rest: unknown[]) => this.#recordSend(data, rest)
    this.#socket.bind = () =>
      fail("wrong-result", "the socket already listens on this server's port: do not bind it", { rules: [25] })

    const print = (line: string) => this.#printed.push({ line: String(line), ...this.#observe() })
    const options = { id: "n1", ports, socket: this.#socket, clock: this.#clock, folder: this.#folder, print }
    this.#server = withoutRealTimers(() => exercise.startServer(options))
  }

  /** The messages of one type that n1 has sent to n2. */
  sentToN2(type: Message["type"]): readonly SentMessage[] {
    return this.#sent.filter(({ message }) => message.type === type && message.to === "n2")
  }

  printed(firstWord: string): readonly PrintedLine[] {
    return this.#printed.filter(({ line }) => line.startsWith(firstWord))
  }

  propose(command: string): void {
    withoutRealTimers(() => this.#server.propose(command))
  }

  receive(message: Message): void {
    const bytes = Buffer.from(JSON.stringify({ ...message, v: 1 })) // a server may use project 3's decoder
    const sender = { address: "127.0.0.1", family: "IPv4", port: this.#ports[message.from], size: bytes.length }
    runCallbacks(`n1 receives ${show(message)}`, () => this.#socket.emit("message", bytes, sender))
  }

  /** Delivers a request, and returns the reply. */
  ask(request: Message): SentMessage {
    const count = this.#sent.length
    this.receive(request)

    const reply = this.#sent[count]
    if (reply) return reply
    return fail("wrong-result", "no reply was sent", {
      scenario: `a datagram arrives: ${request.type} from ${request.from}, as JSON`,
      expected: "a call of `socket.send` with the reply, at once and with no `await`",
      got: "no call",
      rules: [25],
    })
  }

  wait(milliseconds: number, isDone = () => false): void {
    const hasTooManyTimers = (): boolean => this.#clock.running > maxTimers
    runCallbacks("a timer fires", () => this.#clock.advance(milliseconds, () => hasTooManyTimers() || isDone()))

    if (hasTooManyTimers()) {
      fail("wrong-result", `more than ${maxTimers} timers are running: a reset must stop the old timer`, {
        rules: [27],
      })
    }
  }

  /** Waits until n1 starts an election, and returns its request to n2. */
  awaitElection(): SentMessage {
    // A candidate may ask again, so only a request with a new term is a new election.
    const lastTerm = this.sentToN2("RequestVote").at(-1)?.message.term ?? 0
    const findRequest = () => this.sentToN2("RequestVote").find(({ message }) => message.term > lastTerm)
    this.wait(electionMs.max, () => findRequest() !== undefined)

    const request = findRequest()
    if (request) return request
    return fail("wrong-result", "no election was started", {
      scenario: `n1 is not the leader, and hears nothing for ${electionMs.max} ms`,
      expected: "an `electionTimeout`, and so a RequestVote to n2",
      got: `none. Timers that are running on \`clock\`: ${this.#clock.running}`,
      rules: [26],
    })
  }

  becomeLeader(): void {
    const { term } = this.awaitElection().message
    this.receive({ type: "RequestVoteResponse", from: "n2", to: "n1", term, voteGranted: true })
  }

  #observe(): Observation {
    return { at: this.#clock.now, files: readFiles(filesIn(".", this.#folder), this.#folder) }
  }

  /**
   * Replaces `socket.send`: checks the port, and records the message.
   * @param rest  the remaining arguments. An offset and a length may precede the port, so the port is the last number.
   */
  #recordSend(data: unknown, rest: readonly unknown[]): void {
    const message = parseDatagram(data)
    const port = rest.findLast((argument) => typeof argument === "number")
    assertEqual(port, this.#ports[message.to], `socket.send, with a message to ${message.to}: the port`)

    this.#sent.push({ message, ...this.#observe() })
  }
}

function parseDatagram(data: unknown): Message {
  const text = data instanceof Uint8Array ? Buffer.from(data).toString() : String(data)

  try {
    return messageShape.parse(JSON.parse(text)) as Message
  } catch {
    return fail("wrong-result", "a datagram is not a message as JSON", {
      scenario: "the first argument of `socket.send`",
      expected: "the effect's `message`, as JSON text",
      got: data instanceof Uint8Array ? text : show(data),
      rules: [25],
    })
  }
}

/** Runs code that calls the student's callbacks, so that an error or an endless loop in one is reported as theirs. */
function runCallbacks(scenario: string, body: () => unknown): void {
  try {
    withoutRealTimers(wrapAsExport("a callback", body, returns(anything)))
  } catch (error) {
    rethrow(error, scenario)
  }
}

/** Fails if `body` starts one of Node's timers. It also stops them, since they would fire during another test. */
function withoutRealTimers<T>(body: () => T): T {
  const timers: NodeJS.Timeout[] = []
  const hook = createHook({
    init: (_id, type, _trigger, resource) => {
      if (type === "Timeout") timers.push(resource as NodeJS.Timeout)
    },
  }).enable()

  try {
    const result = body()
    if (timers.length === 0) return result
  } finally {
    hook.disable()
    for (const timer of timers) clearTimeout(timer)
  }

  return fail(
    "wrong-result",
    "your server calls `setTimeout` or `setInterval`. Use `clock.every`, which the tests can move",
    { rules: [26, 28] },
  )
}
