/** Types for project 1. */

/** A client's command for the state machine. */
// eslint-disable-next-line @typescript-eslint/consistent-type-definitions -- an interface does not fit `Json`
export type Command = {
  /** Case-insensitive: `get` means `GET`. */
  readonly name: ByteString
  readonly args: readonly ByteString[]
}

export interface Applied<State> {
  readonly state: State
  /** The reply for the client. */
  readonly result: RespValue
}

export interface ServerOptions {
  /** 0 means any free port. */
  readonly port: number
  /** Default `127.0.0.1`, which is not reachable from other computers. */
  readonly host?: string
}

export interface Server {
  /** The port the server listens on. */
  readonly port: number
  /** Resolves when the port is free and every connection has ended. */
  close(): Promise<void>
}

// ---- You can stop reading here: the required work needs none of the rest. ----

/** Plain JSON data. */
export type Json = null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json }

/**
 * A string of bytes. Each character is one byte, U+0000 to U+00FF ("latin1" in Node). `text.length` is the number of
 * bytes.
 */
export type ByteString = string

/** A message in RESP2, the Redis protocol: a request or a reply. */
export type RespValue =
  /** `+OK\r\n` */
  | { readonly type: "simple"; readonly value: ByteString }
  /** `-ERR what went wrong\r\n` */
  | { readonly type: "error"; readonly value: ByteString }
  /**
   * `:42\r\n`. A decimal string, because a signed 64-bit integer does not fit in a JavaScript number. Never has a `+`.
   */
  | { readonly type: "integer"; readonly value: string }
  /** `$5\r\nhello\r\n`. Arbitrary bytes, including line breaks. */
  | { readonly type: "bulk"; readonly value: ByteString }
  /** `$-1\r\n`: no value. `*-1\r\n` means the same. */
  | { readonly type: "null" }
  /** `*2\r\n…`, followed by the items. */
  | { readonly type: "array"; readonly items: readonly RespValue[] }

/** Limits on what a decoder accepts. */
export interface DecoderLimits {
  /** Maximum length of a line, including its first character but not its line ending. Default 65,536. */
  readonly maxLineBytes: number
  /** Maximum length of a bulk string. Default 16,777,216. */
  readonly maxBulkBytes: number
  /** Maximum number of items in an array; it need not apply to an inline command. Default 65,536. */
  readonly maxItems: number
  /** How deeply arrays may be nested; 1 means no nesting. Default 8. */
  readonly maxDepth: number
}

export interface Decoded {
  /** The messages completed by this chunk, in order. */
  readonly values: readonly RespValue[]
  /** If invalid bytes follow these messages, an error message starting with `Protocol error`; otherwise `null`. */
  readonly error: string | null
}

/** Turns a stream of bytes back into messages. */
export interface RespDecoder {
  push(chunk: Uint8Array): Decoded
}

/** A queue whose `shift` method waits until an item is available. */
export interface AsyncQueue<T> extends AsyncIterable<T> {
  /** The number of items that have not been taken yet. */
  readonly size: number
  /** @throws QueueClosed after `close` */
  push(item: T): void
  /**
   * Removes the oldest item, waiting for one if necessary. Rejects with `QueueClosed` once the queue is closed and
   * empty.
   */
  shift(): Promise<T>
  close(): void
}

export interface ClientOptions {
  readonly port: number
  /** Default `127.0.0.1`. */
  readonly host?: string
}

export interface Client {
  /**
   * Sends a command and resolves to its reply, even if that is an error reply. Rejects with an error named
   * `NotConnected` if the command was never sent, or `ConnectionLost` if it was sent but no reply arrived.
   */
  command(...args: readonly ByteString[]): Promise<RespValue>
  close(): Promise<void>
}

/** What `projects/01-kv-server/index.ts` exports. The `State` type is up to you; it is opaque to all other code. */
export interface Project<State = unknown> {
  readonly RespDecoder: new (limits?: Partial<DecoderLimits>) => RespDecoder

  /** @throws RangeError if a character does not fit in one byte. The error message includes the character. */
  encode(value: RespValue): Uint8Array

  readonly AsyncQueue: new <T>() => AsyncQueue<T>

  /** The state of an empty store. Like all states, it must be plain JSON. */
  readonly emptyState: State

  /** Returns the new state and the reply for the client. Never throws. */
  apply(state: State, command: Command): Applied<State>

  /** Rejects if the port is in use. */
  startServer(options: ServerOptions): Promise<Server>

  /** Rejects with an error named `NotConnected` if no server is listening at that address. */
  connect(options: ClientOptions): Promise<Client>
}
