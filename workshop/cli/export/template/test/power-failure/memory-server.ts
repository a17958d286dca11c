/** Provided: one server's real engine, replica and storage, on a disk in memory, with no sockets and no timers. */
import { ServerEngine } from "#10-the-system"
import { vi } from "vitest"
import type { Cluster, Envelope, RaftNode, ServerId } from "../../../../../../projects/03-planning/contract.ts"
import type {
  Disk,
  EngineOptions,
  Folder,
  Request,
  RespValue,
  RunningEngine,
} from "../../../../../../projects/10-the-system/contract.ts"
import type { MemoryDisk } from "./memory-disk.ts"

/** A replica needs addresses for its redirects, but nothing listens on these. */
const nowhere = { host: "127.0.0.1", port: 1 }
const member = { raft: nowhere, client: nowhere }
export const addresses: Cluster = { n1: member, n2: member, n3: member }

// Projects 10 and 11 have different replicas, timers and messages. This is all that the tests need to know of them.

export interface AnyReplica {
  readonly node: RaftNode
}

export interface AnyTimeout {
  readonly type: string
}

export interface AnyMessage extends Envelope {
  readonly type: string
  readonly voteGranted?: boolean
}

/**
 * The code under test.
 * @typeParam R  its replica
 * @typeParam T  its timers' events
 * @typeParam M  its messages
 */
export interface ServerCode<R extends AnyReplica, T extends AnyTimeout, M extends AnyMessage> {
  readonly open: (
    folder: Folder,
    id: ServerId,
    voters: readonly ServerId[],
  ) => { readonly replica: R; readonly disk: Disk<R["node"]> }
  readonly handleAll: EngineOptions<R, T | M, M>["handleAll"]
  /** The events that each kind of server gets when a heartbeat or an election is due. */
  readonly timers: { readonly heartbeat: T; readonly candidate: readonly T[]; readonly voter: readonly T[] }
}

export interface Surroundings<M> {
  readonly id: ServerId
  readonly voters: readonly ServerId[]
  readonly disk: MemoryDisk
  readonly send: (message: M) => void
  /** Asked after everything that the server does to the outside world. */
  readonly doesPowerFail: (after: string) => boolean
}

export interface Saves {
  /** The state with which the server started, or that of its last save that has returned. */
  readonly saved: RaftNode
  /** The state that it was saving when the power failed, if any. */
  readonly saving: RaftNode | null
}

const noTimers = { start: () => undefined, stop: () => undefined, restart: () => undefined }

/** Longer than any run, so that no request's deadline passes. */
const timeoutMs = 3_600_000

/** How long an engine may leave an input in its queue, on the fake clock. */
const maxWaitMs = 100_000

/**
 * One life of a server. Its code can't be stopped in the middle of a function, so it runs on after the power has
 * failed, but nothing that it does then has any effect.
 */
export class MemoryServer<R extends AnyReplica, T extends AnyTimeout, M extends AnyMessage> {
  readonly #surroundings: Surroundings<M>
  readonly #engine: RunningEngine<R, T | M>
  #saves: Saves
  #diskAtFailure: MemoryDisk | null = null
  #unhandledInputs = 0
  #broken: { readonly error: unknown } | null = null

  constructor(code: ServerCode<R, T, M>, surroundings: Surroundings<M>) {
    this.#surroundings = surroundings
    const folder = surroundings.disk.open((what) => this.#did(what))
    const { replica, disk } = code.open(folder, surroundings.id, surroundings.voters)
    this.#saves = { saved: replica.node, saving: null }

    this.#engine = new ServerEngine<R, T | M, M>({
      replica,
      handleAll: (current, inputs) => {
        this.#unhandledInputs -= inputs.length
        return code.handleAll(current, inputs)
      },
      save: (before, after) => {
        if (this.hasPower) this.#saves = { ...this.#saves, saving: after }
        disk.save(before, after)
        if (this.hasPower) this.#saves = { saved: after, saving: null }
      },
      send: (message) => {
        if (this.hasPower) surroundings.send(message)
        this.#did(`sent ${message.type} to ${message.to}`)
      },
      timers: noTimers,
      timeoutMs,
      onBroken: (error) => (this.#broken = { error }),
    })
  }

  get node(): RaftNode {
    return this.#engine.node
  }

  get saves(): Saves {
    return this.#saves
  }

  get hasPower(): boolean {
    return this.#diskAtFailure === null
  }

  put(input: T | M): void {
    this.#unhandledInputs++
    this.#engine.put(input)
  }

  request(request: Request, answer: (reply: RespValue) => void): void {
    this.#unhandledInputs++
    this.#engine.request(request, (reply) => {
      if (this.hasPower) answer(reply)
      this.#did("replied to a client")
    })
  }

  /**
   * Waits until the engine has handled all its inputs. Vitest's timers must be fake.
   * @throws whatever the server's code has thrown
   */
  async idle(): Promise<void> {
    for (let waitedMs = 0; this.#unhandledInputs > 0 && !this.#broken; waitedMs++) {
      if (waitedMs > maxWaitMs) throw new Error(`${this.#surroundings.id}'s engine never passes an input to handleAll`)
      vi.advanceTimersByTime(1)
      await new Promise(setImmediate)
    }
    if (this.#broken) throw this.#broken.error
  }

  /** Cuts the power, unless it has failed already, and returns what is left on the disk. */
  powerOff(): MemoryDisk {
    this.#diskAtFailure ??= this.#surroundings.disk.afterPowerFailure()
    this.#engine.close()
    return this.#diskAtFailure
  }

  #did(what: string): void {
    const { disk, doesPowerFail } = this.#surroundings
    if (this.hasPower && doesPowerFail(what)) this.#diskAtFailure = disk.afterPowerFailure()
  }
}
