import { createHash, type Hash } from "node:crypto"
import { EventEmitter, once } from "node:events"
import { createReadStream, mkdirSync, readdirSync } from "node:fs"
import { open, rm } from "node:fs/promises"
import { join } from "node:path"
import { setTimeout as wait } from "node:timers/promises"
import type { ServerId } from "../../03-planning/contract.ts"
import type { Addressed, MachineState } from "../../10-the-system/contract.ts"
import type { InstallSnapshot } from "../contract.ts"
import { isState, nameState } from "./machine.ts"
import { NewFile } from "./new-file.ts"
import { linesOf, readState } from "./state-lines.ts"

/** Requests or carries a piece of a state file. The bytes are encoded as latin1 characters. */
export type StatePacket = Addressed & { readonly name: string; readonly offset: number } & (
    { readonly type: "GetState" } | { readonly type: "StatePiece"; readonly data: string }
  )

/** The size of one piece, in bytes. Processing one piece blocks the server for a few milliseconds. */
const usualPiece = 262_144

/** The maximum time to spend serializing a state without yielding, in milliseconds. */
const slice = 10

/** How long to wait for a reply before requesting a piece again, in milliseconds. */
const patience = 1_000

/** The maximum time, in milliseconds, to delay the next snapshot while other servers are copying the current one. */
const longestGiving = 120_000

/** A file name contains the state's size and hash, so equal states have the same name on all servers. */
const nameShape = /^state-(\d+)-[0-9a-f]{64}$/

/** Returns a snapshot's size in characters, whether its data is inline or in a file. */
export function sizeOf(data: string): number {
  return Number(nameShape.exec(data)?.[1] ?? data.length)
}

interface StatesOptions {
  readonly id: ServerId
  /** The folder that contains the files. */
  readonly folder: string
  readonly send: (packet: StatePacket) => void
  readonly onBroken: (error: unknown) => void
  readonly piece?: number
}

/** The state being written to a file, and whether the file is complete. */
interface Writing {
  readonly machine: MachineState
  isDone: boolean
}

/** A state being copied from another server. */
interface Copy {
  readonly name: string
  from: ServerId
}

/**
 * Given. Keeps large machine states in files next to the log. A snapshot's `data` is then just a file
 * name, so the snapshot is quick to save and send, however large the state is. The files are written, copied and read a piece
 * at a time, and the server does its other work between pieces.
 */
export class States {
  readonly #options: StatesOptions
  readonly #piece: number
  /** The names of all fully written files. At startup, this includes any left behind by an earlier process. */
  readonly #names: Set<string>
  #writing: Writing | undefined
  /** Settles when the last write has finished. Writes happen one after another. */
  #last: Promise<unknown> = Promise.resolve()
  #copy: Copy | undefined
  /** Emits each piece that arrives, keyed by name and offset. */
  readonly #pieces = new EventEmitter()
  /** The state most recently loaded from a file, kept until the machine's `read` needs it. */
  #read: { readonly name: string; readonly state: MachineState } | undefined
  /** The file last sent to another server, and when its first and last pieces were sent. */
  #given = { name: "", first: 0, last: Number.NEGATIVE_INFINITY }
  #isOver = false

  constructor(options: StatesOptions) {
    this.#options = options
    this.#piece = options.piece ?? usualPiece
    mkdirSync(options.folder, { recursive: true })
    this.#names = new Set(readdirSync(options.folder))
  }

  /** Loads the state from the snapshot that this server starts with. */
  async open(data: string): Promise<void> {
    if (nameShape.test(data)) await this.#load(data)
    this.#clean(data)
  }

  async #load(name: string): Promise<void> {
    const path = join(this.#options.folder, name)
    const hash = createHash("sha256")
    const file: AsyncIterable<Buffer> = createReadStream(path, { highWaterMark: this.#piece })
    const state = await readState(hashed(file, hash))
    if (!name.endsWith(hash.digest("hex"))) throw new Error(`${path} is damaged: restore it from a backup`)
    if (!isState(state)) throw new Error(`${path} does not contain a valid machine state`)
    this.#read = { name, state }
    nameState(state, name)
  }

  /**
   * Whether `machine` has been written to a file, so that `write` can return immediately. If not, starts writing it. A small state
   * needs no file, because `write` serializes it directly.
   */
  ready(machine: MachineState): boolean {
    if (this.#writing?.machine === machine) return this.#writing.isDone
    const writing: Writing = { machine, isDone: false }
    this.#writing = writing
    const isWanted = (): boolean => this.#writing === writing && !this.#isOver
    this.#last = this.#last
      .then(() => this.#write(machine, isWanted))
      .then(() => {
        writing.isDone = true
      }, this.#onBroken)
    return false
  }

  /**
   * Whether another server is copying a state. The copy would never finish if newer states kept replacing it. However, the log
   * grows in the meantime, so there is a time limit.
   */
  get isGiving(): boolean {
    const now = performance.now()
    return now - this.#given.last < patience && now - this.#given.first < longestGiving
  }

  /** Must be called when a new snapshot has been saved. From then on, only that snapshot's file is needed. */
  keep(data: string): void {
    this.#read = undefined
    this.#clean(data)
  }

  #clean(data: string): void {
    for (const name of this.#names) {
      if (name === data) continue
      this.#names.delete(name)
      rm(join(this.#options.folder, name), { force: true }).catch(this.#onBroken) // slow for a large file
    }
  }

  /**
   * Returns the snapshot part to pass to Raft. If the state has not arrived yet, returns an empty part and copies
   * the state from the sender, which resends the part with every heartbeat.
   */
  arriving(part: InstallSnapshot): InstallSnapshot {
    const { data: name, from } = part
    if (!nameShape.test(name) || this.#read?.name === name) return part
    if (this.#copy?.name === name) this.#copy.from = from
    else {
      this.#copy = { name, from }
      this.#copyFrom(this.#copy).catch(this.#onBroken)
    }
    return { ...part, data: "", done: false }
  }

  onPacket(packet: StatePacket): void {
    if (packet.type === "GetState") this.#give(packet).catch(this.#onBroken)
    else this.#pieces.emit(`${packet.name} ${String(packet.offset)}`, packet.data)
  }

  close(): void {
    this.#isOver = true
    this.#copy = undefined
  }

  readonly #onBroken = (error: unknown): void => {
    if (!this.#isOver) this.#options.onBroken(error)
  }

  async #write(machine: MachineState, isWanted: () => boolean): Promise<void> {
    const { folder } = this.#options
    let text = ""
    let file: NewFile | undefined
    let pause = performance.now() + slice
    for (const line of linesOf(machine)) {
      text += line
      if (performance.now() < pause || (!file && text.length < 4 * this.#piece)) continue
      file ??= new NewFile(folder)
      await file.append(Buffer.from(text))
      text = ""
      await wait(slice) // other servers may be doing this at the same time on the same processor
      if (!isWanted()) {
        await file.drop()
        return
      }
      pause = performance.now() + slice
    }
    if (!file && text.length < 4 * this.#piece) return
    file ??= new NewFile(folder)
    await file.append(Buffer.from(text))
    const name = await file.finish()
    this.#names.add(name)
    nameState(machine, name)
  }

  /** Copies a state until it is complete or a different one is needed. */
  async #copyFrom(copy: Copy): Promise<void> {
    while (this.#copy === copy) {
      const file = new NewFile(this.#options.folder)
      while (this.#copy === copy && file.length < sizeOf(copy.name))
        await file.append(await this.#ask(copy, file.length))
      if (this.#copy !== copy) {
        await file.drop()
        return
      }
      const name = await file.finish()
      this.#names.add(name)
      if (name !== copy.name) continue // the copy is corrupt, so start over
      await this.#load(name)
      if (this.#copy === copy) this.#copy = undefined
    }
  }

  /** Requests the next piece. Returns an empty buffer if there is no reply. */
  async #ask({ name, from: to }: Copy, offset: number): Promise<Uint8Array> {
    const answer = once(this.#pieces, `${name} ${String(offset)}`, { signal: AbortSignal.timeout(patience) })
    this.#options.send({ type: "GetState", from: this.#options.id, to, name, offset })
    const [data] = (await answer.catch(() => [""])) as [string]
    return Buffer.from(data, "latin1")
  }

  async #give({ name, offset, from: to }: StatePacket): Promise<void> {
    if (!this.#names.has(name) || offset >= sizeOf(name)) return
    const now = performance.now()
    this.#given = { name, first: name === this.#given.name ? this.#given.first : now, last: now }
    const file = await open(join(this.#options.folder, name))
    try {
      // Send a few large replies rather than many small ones, because a busy server is slow to get around to each one.
      const length = Math.min(8 * this.#piece, sizeOf(name) - offset)
      const { buffer, bytesRead } = await file.read(Buffer.alloc(length), 0, length, offset)
      const data = buffer.toString("latin1", 0, bytesRead)
      this.#options.send({ type: "StatePiece", from: this.#options.id, to, name, offset, data })
    } finally {
      await file.close()
    }
  }
}

/** Passes bytes through while hashing them. */
async function* hashed(pieces: AsyncIterable<Buffer>, hash: Hash): AsyncGenerator<Buffer, void> {
  for await (const piece of pieces) {
    hash.update(piece)
    yield piece
  }
}
