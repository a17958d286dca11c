import { encode } from "#01-kv-server"
import type { Command, RespValue } from "../contract.ts"

/**
 * Maps each command to its number of words (a negative value is a minimum) and the positions of its first and last keys.
 */
const commands: Readonly<Record<string, readonly [arity: number, firstKey: number, lastKey: number]>> = {
  ping: [-1, 0, 0],
  echo: [2, 0, 0],
  get: [2, 1, 1],
  set: [3, 1, 1],
  del: [-2, 1, -1],
  exists: [-2, 1, -1],
  incr: [2, 1, 1],
  incrby: [3, 1, 1],
  cas: [4, 1, 1],
  keys: [2, 0, 0],
}

/**
 * Given. Handles the setup commands that Redis clients send on connecting, as well as queries about the server. Each
 * connection has its own `Handshake`. These commands concern databases, passwords and protocol versions, none
 * of which a key-value server needs.
 */
export class Handshake {
  readonly #isCluster: boolean
  #protocol = 2
  #isOver = false
  /** True between a MULTI (which is always refused) and the matching EXEC. */
  #isRefused = false

  constructor({ isCluster = false }: { readonly isCluster?: boolean } = {}) {
    this.#isCluster = isCluster
  }

  /** Whether the connection must be closed after the last reply. Later commands are not executed. */
  get isOver(): boolean {
    return this.#isOver
  }

  /** Returns the reply as bytes, or null if the state machine should handle the command. */
  answer({ name, args }: Command): Uint8Array | null {
    const [first = "", second = ""] = args.slice(0, 2).map((arg) => arg.slice(0, 40).toUpperCase()) // values may be long
    const word = name.toUpperCase()
    if (word === "MULTI" || this.#isRefused) return this.#refuse(word)
    switch (word) {
      case "HELLO":
        return this.#hello(first)
      case "AUTH":
        return encode(error("ERR AUTH called without any password configured: this server has none"))
      case "SELECT":
        return encode(first === "0" ? ok : error("ERR DB index is out of range: there is only database 0"))
      case "CLIENT":
        return encode(client(first, args[0] ?? ""))
      case "COMMAND":
        return encode(describe(first, second))
      case "INFO":
        return encode({ type: "bulk", value: this.#info() })
      case "RESET":
        this.#protocol = 2
        return encode({ type: "simple", value: "RESET" })
      case "QUIT":
        this.#isOver = true
        return encode(ok)
      // Reject HTTP: any web page can make a browser send a request with commands embedded in it.
      case "POST":
      case "HOST:":
        this.#isOver = true
        return encode(error("ERR this server does not speak HTTP"))
      default:
        return null
    }
  }

  /** Encodes a reply in the protocol version that this client has chosen. */
  encode(reply: RespValue): Uint8Array {
    return this.encoder(reply)
  }

  /** The same, for a reply that is not ready yet (project 10). By then, a later command may have chosen another version. */
  get encoder(): (reply: RespValue) => Uint8Array {
    return this.#protocol === 3 ? encodeAs3 : encode
  }

  /** Clients send a whole transaction without waiting for replies, so refuse every command in it rather than execute them individually. */
  #refuse(word: string): Uint8Array {
    this.#isRefused = !["EXEC", "DISCARD", "RESET"].includes(word)
    return encode(error("ERR MULTI is not supported: commands are ignored until EXEC or DISCARD"))
  }

  #hello(version: string): Uint8Array {
    if (version !== "" && version !== "2" && version !== "3")
      return encode(error("NOPROTO unsupported protocol version: use 2 or 3"))
    if (version !== "") this.#protocol = Number(version)
    const fields: readonly (readonly [string, RespValue])[] = [
      ["server", bulk("redis")],
      ["version", bulk(redisVersion)],
      ["proto", integer(this.#protocol)],
      ["id", integer(1)],
      ["mode", bulk(this.#isCluster ? "cluster" : "standalone")],
      ["role", bulk("master")],
      ["modules", { type: "array", items: [] }],
    ]
    const items = fields.flatMap(([key, value]) => [bulk(key), value])
    if (this.#protocol === 2) return encode({ type: "array", items })
    return Buffer.concat([Buffer.from(`%${String(fields.length)}\r\n`), ...items.map(encode)])
  }

  #info(): string {
    const lines = {
      redis_version: redisVersion,
      redis_mode: this.#isCluster ? "cluster" : "standalone",
      process_id: process.pid,
      uptime_in_seconds: Math.floor(process.uptime()),
      used_memory: process.memoryUsage().heapUsed,
      loading: 0,
      cluster_enabled: this.#isCluster ? 1 : 0,
    }
    return Object.entries(lines)
      .map(([key, value]) => `${key}:${String(value)}\r\n`)
      .join("")
  }
}

const encodeAs3 = (reply: RespValue): Uint8Array => (reply.type === "null" ? Buffer.from("_\r\n") : encode(reply))

/** The Redis version that these commands and replies correspond to. Clients use it to decide what to send. */
const redisVersion = "7.0.0"

/** @param typed  `what` as the client sent it. In upper case, some bytes turn into characters that cannot be sent back */
function client(what: string, typed: string): RespValue {
  if (["SETINFO", "SETNAME", "NO-EVICT", "NO-TOUCH"].includes(what)) return ok
  if (what === "ID") return integer(1)
  if (what === "GETNAME") return { type: "null" }
  return error(`ERR unknown subcommand 'CLIENT ${typed.slice(0, 40)}'`)
}

function describe(what: string, name: string): RespValue {
  const all = Object.entries(commands)
  if (what === "COUNT") return integer(all.length)
  if (what === "DOCS") return { type: "array", items: [] }
  const wanted = what === "INFO" && name !== "" ? all.filter(([each]) => each === name.toLowerCase()) : all
  const items = wanted.map(([each, [arity, first, last]]): RespValue => {
    const flags: RespValue = { type: "array", items: [] }
    const step = first === 0 ? 0 : 1
    return { type: "array", items: [bulk(each), integer(arity), flags, integer(first), integer(last), integer(step)] }
  })
  return { type: "array", items }
}

const ok: RespValue = { type: "simple", value: "OK" }
const error = (value: string): RespValue => ({ type: "error", value })
const bulk = (value: string): RespValue => ({ type: "bulk", value })
const integer = (value: number): RespValue => ({ type: "integer", value: String(value) })
