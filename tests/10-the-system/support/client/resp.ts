/** Helpers that speak raw RESP without using any of the student's code. */
import type { Socket } from "node:net"
import type { After } from "#suite"
import { listen, type Listener } from "../../../support/sockets/sockets.ts"
import { replyEnd } from "../../../../workshop/lib/replies.ts"
import { trafficOf } from "./traffic.ts"

const lineBreak = "\r\n"

/** The bulk strings in a command. Each is a line such as `$3`, followed by a line with that many bytes. */
function wordsOf(message: string): readonly string[] {
  const words: string[] = []
  let at = message.indexOf("$")
  while (at >= 0 && at < message.length) {
    const headerEnd = message.indexOf(lineBreak, at)
    const length = Number(message.slice(at + 1, headerEnd))
    const start = headerEnd + lineBreak.length
    words.push(message.slice(start, start + length))
    at = start + length + lineBreak.length
  }
  return words
}

/** A server accepts `SESSION OPEN` and `SESSION ONCE` in any case (rule 44), so the tests see them in upper case. */
function withUpperCaseSession(words: readonly string[]): readonly string[] {
  if (words[0]?.toUpperCase() !== "SESSION") return words
  return words.map((word, i) => (i < 2 ? word.toUpperCase() : word))
}

/**
 * What a scripted server does with a command. A script gets the command's words, and returns one of these:
 *
 *     ":1\r\n"    any raw RESP, which is sent as the reply
 *     "hang up"   the server destroys the connection
 *     "silence"   the server keeps the connection open, and does not reply
 *
 * So `(words) => (words[0] === "PING" ? "+PONG\r\n" : "silence")` is a server that answers only PING.
 */
export type Script = (words: readonly string[]) => string

/** A fake server that follows a script and records the commands it receives. */
export class ScriptedServer {
  readonly received: (readonly string[])[] = []
  readonly address: { readonly host: string; readonly port: number }
  script: Script
  readonly #server: Listener
  readonly #after: After

  static async start(after: After, script: Script, port = 0, host = "127.0.0.1"): Promise<ScriptedServer> {
    const server = await listen(after, port, (socket) => scripted.#serve(socket), host)
    const scripted: ScriptedServer = new ScriptedServer(after, server, host, script)
    return scripted
  }

  private constructor(after: After, server: Listener, host: string, script: Script) {
    this.address = { host, port: server.port }
    this.#after = after
    this.#server = server
    this.script = script
  }

  /** How many connections are open. */
  get connections(): number {
    return this.#server.sockets.filter(({ closed }) => !closed).length
  }

  /** Ends all connections and stops listening. */
  close(): Promise<void> {
    return this.#server.close()
  }

  #serve(socket: Socket): void {
    let rest = ""
    socket.on("data", (data: Buffer) => {
      rest += data.toString("latin1")
      for (let end = replyEnd(rest, 0); end !== null; end = replyEnd(rest, 0)) {
        this.#answer(socket, withUpperCaseSession(wordsOf(rest.slice(0, end))))
        rest = rest.slice(end)
      }
    })
  }

  #answer(socket: Socket, words: readonly string[]): void {
    this.received.push(words)
    const answer = this.script(words)
    trafficOf(this.#after).record({ port: this.address.port, command: words.join(" "), answer })

    if (answer === "hang up") socket.destroy()
    else if (answer !== "silence") socket.write(answer, "latin1")
  }
}
