import { encode } from "#01-kv-server"
import type { Command, RespValue } from "../contract.ts"
import { array, bulk, error, integer, ok } from "./commands.ts"

/** What Redis's `COMMAND` reports about a command. The command's name counts as a word, at position 0. */
interface CommandInfo {
  /** The number of words. A negative number is a minimum. */
  readonly arity: number
  /** The position of the first key, or 0 if there are no keys. */
  readonly firstKey: number
  /** The position of the last key, or -1 for the last word. */
  readonly lastKey: number
}

const commands: Readonly<Record<string, CommandInfo>> = {
  ping: { arity: -1, firstKey: 0, lastKey: 0 },
  echo: { arity: 2, firstKey: 0, lastKey: 0 },
  get: { arity: 2, firstKey: 1, lastKey: 1 },
  set: { arity: 3, firstKey: 1, lastKey: 1 },
  del: { arity: -2, firstKey: 1, lastKey: -1 },
  exists: { arity: -2, firstKey: 1, lastKey: -1 },
  incr: { arity: 2, firstKey: 1, lastKey: 1 },
  incrby: { arity: 3, firstKey: 1, lastKey: 1 },
  cas: { arity: 4, firstKey: 1, lastKey: 1 },
  keys: { arity: 2, firstKey: 0, lastKey: 0 },
}

/** The Redis version that these commands and replies correspond to. Clients use it to decide what to send. */
const redisVersion = "7.0.0"

const nothing: RespValue = { type: "null" }

/** These commands end or reset the connection, even in the middle of a transaction. */
const neverRefused = ["QUIT", "RESET", "POST", "HOST:"]

/** A name stays in memory for as long as its connection, so its length is limited. */
const maxNameBytes = 1_000

/**
 * Provided. Handles the setup commands that Redis clients send on connecting, as well as queries about the server. Each
 * connection has its own `Handshake`. These commands concern databases, passwords and protocol versions, none
 * of which a key-value server needs.
 */
export class Handshake {
  readonly #isCluster: boolean
  #protocol = 2
  /** What the client calls itself. Empty if it has not said. */
  #name = ""
  #isOver = false
  /** True between a MULTI (which is always refused) and the matching EXEC. */
  #isInTransaction = false

  constructor({ isCluster = false }: { readonly isCluster?: boolean } = {}) {
    this.#isCluster = isCluster
  }

  /** Whether the connection must be closed after the last reply. Later commands are not executed. */
  get isOver(): boolean {
    return this.#isOver
  }

  /** Returns the reply as bytes, or null if the state machine should handle the command. */
  answer({ name, args }: Command): Uint8Array | null {
    const first = keyword(args[0])
    const word = name.toUpperCase()
    if (word === "MULTI" || (this.#isInTransaction && !neverRefused.includes(word))) return this.#refuse(word)

    switch (word) {
      case "HELLO":
        return this.#hello(first, args)
      case "AUTH":
        return encode(error("ERR AUTH called without any password configured: this server has none"))
      case "SELECT":
        return encode(first === "0" ? ok : error("ERR DB index is out of range: there is only database 0"))
      case "CLIENT":
        return this.encode(this.#client(first, args))
      case "COMMAND":
        return this.encode(answerCommandQuery(first, args))
      case "INFO":
        return encode({ type: "bulk", value: this.#info() })
      case "RESET":
        this.#protocol = 2
        this.#name = ""
        this.#isInTransaction = false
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

  /**
   * Returns the encoder for the protocol version chosen so far. Project 10 keeps it for a reply that is not ready yet,
   * because a later command may choose another version before that reply is written.
   */
  get encoder(): (reply: RespValue) => Uint8Array {
    return this.#protocol === 3 ? encodeAs3 : encode
  }

  /**
   * Clients send a whole transaction without waiting for replies, so refuse every command in it rather than execute
   * them individually.
   */
  #refuse(word: string): Uint8Array {
    this.#isInTransaction = word !== "EXEC" && word !== "DISCARD"
    return encode(error("ERR MULTI is not supported: commands are ignored until EXEC or DISCARD"))
  }

  #client(subcommand: string, args: readonly string[]): RespValue {
    if (["SETINFO", "NO-EVICT", "NO-TOUCH"].includes(subcommand)) return ok
    if (subcommand === "ID") return integer(1)
    if (subcommand === "GETNAME") return this.#name === "" ? nothing : bulk(this.#name)
    if (subcommand !== "SETNAME") return unknown("CLIENT", args)

    return args.length === 2
      ? this.#setName(args[1])
      : error("ERR wrong number of arguments for 'client|setname' command")
  }

  #setName(name = ""): RespValue {
    if (name.length > maxNameBytes) return error(`ERR a client's name must not exceed ${String(maxNameBytes)} bytes`)
    if (/[^!-~]/.test(name)) return error("ERR Client names cannot contain spaces, newlines or special characters.")

    this.#name = name
    return ok
  }

  /** `HELLO [version [AUTH user password] [SETNAME name]]` */
  #hello(version: string, args: readonly string[]): Uint8Array {
    if (version !== "" && version !== "2" && version !== "3") {
      return encode(error("NOPROTO unsupported protocol version: use 2 or 3"))
    }

    const setNamePosition = keyword(args[1]) === "AUTH" ? 4 : 1
    const [option, name] = args.slice(setNamePosition)
    if (keyword(option) === "SETNAME") {
      const reply = this.#setName(name)
      if (reply !== ok) return encode(reply)
    }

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
    // Version 3 has a type for maps, which `RespValue` lacks.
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

/** For the replies that this server gives, version 3 differs only in how it writes null. */
function encodeAs3(reply: RespValue): Uint8Array {
  if (reply.type === "null") return Buffer.from("_\r\n")
  if (reply.type !== "array" || reply.items.every(({ type }) => type !== "null")) return encode(reply)
  return Buffer.concat([Buffer.from(`*${String(reply.items.length)}\r\n`), ...reply.items.map(encodeAs3)])
}

/** An argument may be a long value, so only this much of it is compared or quoted. */
const maxKeywordBytes = 40

/** An argument in upper case, for comparing. */
const keyword = (arg = ""): string => arg.slice(0, maxKeywordBytes).toUpperCase()

/**
 * Returns the error for an unknown subcommand. It quotes the subcommand as the client sent it, because in upper case
 * some bytes turn into characters that cannot be sent back.
 */
const unknown = (command: string, [typed = ""]: readonly string[]): RespValue =>
  error(`ERR unknown subcommand '${command} ${typed.slice(0, maxKeywordBytes)}'`)

const lookUp = (name: string) => (Object.hasOwn(commands, name) ? commands[name] : undefined)

/** Replies to `COMMAND`. */
function answerCommandQuery(subcommand: string, args: readonly string[]): RespValue {
  const all = Object.keys(commands)
  const words = args.slice(1)

  if (args.length === 0 || subcommand === "INFO") return array((words.length === 0 ? all : words).map(infoOf))
  if (subcommand === "COUNT") return integer(all.length)
  if (subcommand === "LIST") return array(all.map(bulk))
  if (subcommand === "DOCS") return array([])
  return subcommand === "GETKEYS" ? keysOf(words) : unknown("COMMAND", args)
}

function infoOf(typed: string): RespValue {
  const name = typed.toLowerCase()
  const found = lookUp(name)
  if (!found) return nothing

  const { arity, firstKey, lastKey } = found
  const flags = array([])
  const keyStep = firstKey === 0 ? 0 : 1
  const keys = [integer(firstKey), integer(lastKey), integer(keyStep)]

  // Since version 7, Redis also lists the ACL categories, tips, key specifications and subcommands. We have none.
  const lists = [array([]), array([]), array([]), array([])]
  return array([bulk(name), integer(arity), flags, ...keys, ...lists])
}

function keysOf(words: readonly string[]): RespValue {
  const found = lookUp(words[0]?.toLowerCase() ?? "")
  if (!found) return error("ERR Invalid command specified")

  const { arity, firstKey, lastKey } = found
  if (firstKey === 0) return error("ERR The command has no key arguments")

  const fitsArity = arity < 0 ? words.length >= -arity : words.length === arity
  if (!fitsArity) return error("ERR Invalid number of arguments specified for command")

  const end = lastKey < 0 ? words.length : lastKey + 1
  return array(words.slice(firstKey, end).map(bulk))
}
