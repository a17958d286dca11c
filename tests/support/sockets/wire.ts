/** Speaks raw RESP to a server, without any of the code under test. */
import type { Socket } from "node:net"
import { awaiting, show, type After } from "#suite"
import { replyEnd } from "../../../workshop/lib/replies.ts"
import { oneLine } from "../../../workshop/lib/text/style.ts"
import { openSocket } from "./sockets.ts"

/** A raw TCP connection from the suite to a server, also used in project 10. It uses none of the code under test. */
export class Wire {
  readonly socket: Socket
  /** Describes the reply that the suite is waiting for, for the failure message if it never arrives. */
  #awaited = "a reply"
  #received = ""
  #wake: () => void = () => undefined
  #ended = false

  static async open(port: number, after: After): Promise<Wire> {
    return new Wire(await openSocket(after, port))
  }

  private constructor(socket: Socket) {
    this.socket = socket
    socket.on("data", (data: Buffer) => {
      this.#received += data.toString("latin1")
      this.#wake()
    })
    socket.on("close", () => {
      this.#ended = true
      this.#wake()
    })
  }

  send(text: string): void {
    this.socket.write(text, "latin1")
  }

  /**
   * Sends a command the way clients do, as an array of bulk strings.
   * @returns the next reply
   */
  async command(...words: readonly string[]): Promise<string> {
    this.#awaited = `a reply to ${oneLine(words.join(" ").slice(0, 40))}`
    this.send(request(...words))
    return await this.reply()
  }

  /** Exchanges PINGs, which gives the server time to handle what has arrived on its other connections. */
  async roundTrips(count: number): Promise<void> {
    for (let i = 0; i < count; i++) await this.command("PING")
  }

  /** Returns the next complete reply, unparsed. If the connection ends first, returns whatever has arrived. */
  async reply(): Promise<string> {
    for (;;) {
      const end = replyEnd(this.#received, 0)
      if (end !== null || this.#ended) {
        const reply = this.#received.slice(0, end ?? undefined)
        this.#received = this.#received.slice(reply.length)
        return reply
      }

      await awaiting(`${this.#awaited}; received so far: ${show(this.#received)}`, this.#nextActivity())
    }
  }

  async replies(n: number): Promise<readonly string[]> {
    const all: string[] = []
    while (all.length < n) all.push(await this.reply())
    return all
  }

  /** Waits for the server to end the connection, then returns any unread data. */
  async untilEnd(): Promise<string> {
    while (!this.#ended) await awaiting("the server to end the connection", this.#nextActivity())
    return this.#received
  }

  #nextActivity(): Promise<void> {
    return new Promise((resolve) => (this.#wake = resolve))
  }
}

/** Encodes a command as an array of bulk strings. */
export function request(...words: readonly string[]): string {
  const bulkStrings = words.map((word) => `$${word.length}\r\n${word}\r\n`)
  return `*${words.length}\r\n${bulkStrings.join("")}`
}
