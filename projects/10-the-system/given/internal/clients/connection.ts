/**
 * Provided. Reads one client's commands and writes its replies, within limits that keep a client from stalling the
 * server.
 */

import { RespDecoder } from "#01-kv-server"
import type { Socket } from "node:net"
import { Handshake } from "../../../../01-kv-server/given/handshake.ts"
import { sendable } from "../../../../01-kv-server/given/sendable.ts"
import type { Ask, Command, RespValue } from "../../../contract.ts"
import { error } from "../../error-reply.ts"
import { asRedisCluster } from "../../redis-cluster.ts"
import type { AdmissionControl } from "./admission-control.ts"

/**
 * The maximum size of a command: the total length of its words, plus one byte per word. A message with a hundred
 * commands must fit in a project 3 frame, even if JSON needs six characters per byte. Otherwise a follower that missed
 * those commands could never catch up.
 */
export const defaultMaxCommandBytes = 12_000

/** The maximum framing overhead (length prefixes and line endings) per command, in bytes. */
const maxFraming = 1024 * 1024

/**
 * The maximum pattern length, in bytes. A pattern is tested against every key, so a long one with many near matches
 * would keep all servers busy for seconds.
 */
const maxPattern = 100

/** Commands larger than this many bytes count as long. Clients must take turns sending long commands. */
const longBytes = 65_536

/** The time limit for receiving a complete command, in seconds. */
const maxSeconds = 30

/** The maximum number of commands from one client whose replies are pending or unsent. */
const maxOpen = 1_000

/**
 * Replies are joined and written in chunks of about this many bytes, because one system call per reply would cost more
 * than everything else.
 */
const pieceBytes = 65_536

/** How long a client may take to read the last reply before its connection is closed, in milliseconds. */
export const lingerMs = 1_000

/** Whether a command bypasses Raft. Such commands are handled even if too many others are in flight. */
const bypassesRaft = (command: Command): boolean =>
  ["PING", "ECHO", "RAFT", "CLUSTER", "READONLY", "READWRITE"].includes(command.name.toUpperCase())

/** A command's slot in the queue. Replies are sent in command order, regardless of which is ready first. */
interface ReplySlot {
  reply: RespValue | Uint8Array | null
  readonly encode: Handshake["encoder"]
}

/** A connection to one client. */
export class Connection {
  static #opened = 0
  readonly #number = ++Connection.#opened
  readonly #socket: Socket
  readonly #ask: Ask
  readonly #admission: AdmissionControl
  readonly #maxBytes: number
  readonly #decoder = new RespDecoder()
  readonly #handshake = new Handshake({ isCluster: true })

  /** Commands that have arrived but have not been passed on yet, newest first. */
  #values: RespValue[] = []
  /** The commands that have been passed on and whose replies are not written yet, oldest first. */
  #replySlots: ReplySlot[] = []
  /** If set, no more input is accepted and the connection closes after the last reply. */
  #isEnded = false
  #isFlushing = false

  /** The protocol error, if any, found in the input that follows `#values`. */
  #protocolError: string | null = null
  /** The number of bytes received so far for an incomplete command. */
  #unfinishedBytes = 0
  #deadline: NodeJS.Timeout | undefined
  /** Received bytes that will be decoded when the `ReadScheduler` gives this client its next turn. */
  #unread: Uint8Array | null = null
  /** Whether the next command is waiting because too many commands are in flight. */
  #isWaiting = false
  /** How long this client has waited for its turn, in milliseconds. This does not count towards `maxSeconds`. */
  #waited = 0

  constructor(socket: Socket, ask: Ask, admission: AdmissionControl, maxBytes: number) {
    this.#socket = socket
    this.#ask = ask
    this.#admission = admission
    this.#maxBytes = maxBytes

    socket.on("data", (chunk) => {
      if (!this.#isEnded) this.#onData(chunk)
    })
    socket.on("end", () => {
      this.#isEnded = true
      this.#flushSoon()
    })
    socket.on("drain", () => {
      this.#flush()
    })
    socket.on("close", () => {
      clearTimeout(this.#deadline)
      this.#discardInput()
    })
  }

  /**
   * Handles a received chunk. Clients must take turns if their commands are long or if too many arrive at the same
   * time.
   */
  #onData(chunk: Uint8Array): void {
    const { readScheduler } = this.#admission
    const isLong = this.#unfinishedBytes >= longBytes
    if (!isLong && !readScheduler.isOver) {
      this.#decode(chunk)
      return
    }

    const since = performance.now()
    const read = (): void => {
      this.#waited += performance.now() - since
      if (this.#unread) this.#decode(this.#unread)
    }

    this.#unread = chunk
    this.#socket.pause()

    // A long command that has had a turn already is finished before other long ones start.
    const isInProgress = this.#unfinishedBytes >= 2 * longBytes
    readScheduler.wait(read, !isLong || isInProgress)
  }

  #decode(chunk: Uint8Array): void {
    this.#unread = null
    const { values, error: protocolError } = this.#decoder.push(chunk)
    this.#admission.readScheduler.count(values.length, chunk.length)

    this.#values = [...values.toReversed(), ...this.#values]
    this.#limitUnfinished(values.length > 0 ? 0 : this.#unfinishedBytes + chunk.length)
    this.#protocolError = protocolError
    this.#dispatchCommands()
  }

  /** Closes the connection if an incomplete command takes too long to arrive or grows too large. */
  #limitUnfinished(bytes: number): void {
    this.#unfinishedBytes = bytes
    if (bytes === 0) {
      clearTimeout(this.#deadline)
      this.#deadline = undefined
    } else if (bytes > this.#maxBytes + maxFraming) {
      this.#hangUp(tooLong(this.#maxBytes))
    } else {
      this.#deadline ??= this.#startDeadline(1000 * maxSeconds)
    }
  }

  /** Hangs up after this time, which is extended by however long the client has had to wait for its turn. */
  #startDeadline(milliseconds: number): NodeJS.Timeout {
    this.#waited = 0
    return setTimeout(() => {
      if (this.#waited > 1) this.#deadline = this.#startDeadline(this.#waited)
      else this.#hangUp(`ERR a command must arrive within ${String(maxSeconds)} seconds`)
    }, milliseconds)
  }

  /** Sends an error after all outstanding replies, then closes the connection. */
  #hangUp(why: string): void {
    this.#replySlots.push({ reply: error(why), encode: this.#handshake.encoder })
    this.#isEnded = true
    this.#discardInput()
    this.#flushSoon()
  }

  /** Discards the commands and bytes that have not been passed on. */
  #discardInput(): void {
    this.#values = []
    this.#protocolError = null
    this.#unread = null
  }

  get #hasInput(): boolean {
    return this.#values.length > 0 || this.#protocolError !== null || this.#unread !== null
  }

  /** Passes on the commands that have arrived, as long as there is room for them, then reads more. */
  #dispatchCommands(): void {
    while (!this.#isWaiting && this.#replySlots.length < maxOpen && !this.#socket.writableNeedDrain) {
      const value = this.#values.pop()
      if (!value) {
        if (this.#protocolError !== null) this.#hangUp(`ERR ${this.#protocolError}`)
        break
      }

      const hasBegun = this.#begin(value)
      if (!hasBegun) {
        this.#values.push(value)
        break
      }
    }

    const isFull = this.#values.length > 0 || this.#replySlots.length >= maxOpen || this.#socket.writableNeedDrain
    if (isFull || this.#unread) this.#socket.pause()
    else if (this.#socket.isPaused()) this.#socket.resume()
    if (this.#isEnded && !this.#hasInput) this.#flushSoon()
  }

  /**
   * Starts one command: answers it here if it is invalid or part of the handshake, and otherwise passes it to the
   * server.
   * @returns false if there is currently no room for the command
   */
  #begin(value: RespValue): boolean {
    if (value.type === "array" && value.items.length === 0) return true // Redis also ignores empty commands

    const command = toCommand(value)
    const bytes = command ? sizeOf(command) : 0
    const slot: ReplySlot = { reply: command && this.#handshake.answer(command), encode: this.#handshake.encoder }
    if (this.#handshake.isOver) {
      this.#isEnded = true
      this.#discardInput()
    }

    if (!command) {
      slot.reply = error("ERR Protocol error: a command must be an array of bulk strings")
    } else if (bytes > this.#maxBytes) {
      slot.reply = error(tooLong(this.#maxBytes))
    } else if (patternOf(command).length > maxPattern) {
      slot.reply = error(`ERR a pattern must not exceed ${String(maxPattern)} bytes`)
    } else if (!slot.reply) {
      const isSent = this.#send(command, bytes, slot)
      if (!isSent) return false
    }

    this.#replySlots.push(slot)
    this.#flushSoon()
    return true
  }

  /** Passes a command to the server. Returns false if there is no room; reading then resumes when there may be. */
  #send(command: Command, bytes: number, slot: ReplySlot): boolean {
    const onRoom = (): void => {
      this.#isWaiting = false
      this.#dispatchCommands()
    }
    const leave = bypassesRaft(command) ? () => undefined : this.#admission.enter(bytes, onRoom)
    this.#isWaiting = !leave
    if (!leave) return false

    const answer = (reply: RespValue): void => {
      leave()
      slot.reply = asRedisCluster(command, sendable(reply))
      this.#flushSoon()
    }
    this.#ask(command, answer, this.#number)
    return true
  }

  /**
   * Schedules `#flush` for after the current callback, so that replies that become ready at the same time are written
   * together.
   */
  #flushSoon(): void {
    if (this.#isFlushing) return
    this.#isFlushing = true
    queueMicrotask(() => {
      this.#isFlushing = false
      this.#flush()
    })
  }

  /** Writes the replies that are ready. If the client is not reading, writing stops and its remaining commands wait. */
  #flush(): void {
    while (this.#replySlots[0]?.reply && !this.#socket.writableNeedDrain) this.#socket.write(this.#takeReplies())

    if (!this.#isEnded || this.#hasInput) {
      this.#dispatchCommands()
    } else if (this.#replySlots.length === 0 && !this.#socket.writableEnded) {
      this.#socket.resume().end(() => {
        setTimeout(() => this.#socket.destroy(), lingerMs).unref()
      })
    }
  }

  /** Removes ready replies from the front of the queue, and joins them for one write. */
  #takeReplies(): Uint8Array {
    const piece: Uint8Array[] = []
    let bytes = 0
    for (const { reply, encode } of this.#replySlots) {
      if (!reply || bytes >= pieceBytes) break
      const encoded = reply instanceof Uint8Array ? reply : encode(reply)
      bytes += encoded.length
      piece.push(encoded)
    }

    this.#replySlots = this.#replySlots.slice(piece.length)
    return Buffer.concat(piece)
  }
}

function tooLong(maxBytes: number): string {
  return `ERR a command must not exceed ${String(maxBytes)} bytes`
}

/**
 * Returns the total length of all words plus one byte per word, because thousands of empty words also take up memory.
 */
function sizeOf({ name, args }: Command): number {
  return args.reduce((size, arg) => size + arg.length + 1, name.length + 1)
}

/** Returns the pattern of a KEYS command (with or without a session), or "" for any other command. */
function patternOf({ name, args }: Command): string {
  // SESSION ONCE <session> <sequence> <command...>
  const [word = "", pattern = ""] = name.toUpperCase() === "SESSION" ? args.slice(3) : [name, ...args]
  return word.toUpperCase() === "KEYS" ? pattern : ""
}

function toCommand(value: RespValue): Command | null {
  if (value.type !== "array" || !value.items.every((item) => item.type === "bulk")) return null
  const [name, ...args] = value.items.map((item) => item.value)
  return name === undefined ? null : { name, args }
}
