/**
 * A simulated disk for crash tests. A "change" is any call that modifies the folder or fsyncs it, and changes are
 * numbered from 0.
 */
import type { Folder } from "../../../projects/10-the-system/contract.ts"
import type { Random } from "../../../workshop/lib/random.ts"

/** The contents of a folder, as a map from file names to bytes. */
export type Files = ReadonlyMap<string, Uint8Array>

/** One possible result of a crash, with a description. */
export interface CrashOutcome {
  readonly files: Files
  readonly description: string
}

/** What a crash can do, besides losing unsynced data from the end of a file. */
export interface CrashEffects {
  /** Whether a crash can turn any part of the unsynced data into zeros. */
  readonly zeros: boolean
  /** Whether a crash can undo the changes to file names since the folder was last fsynced. */
  readonly names: boolean
}

/**
 * A file, apart from its name. `states` has its successive contents since its last fsync: the first is safely on disk,
 * and the last is what a process sees.
 */
interface Inode {
  states: readonly Uint8Array[]
}

type Names = ReadonlyMap<string, Inode>

const noBytes = new Uint8Array()

const maxRecentChanges = 4

/**
 * An in-memory folder that loses unsynced data, as a disk does when the power fails. It may lose recent changes to
 * any file (or just part of a change) and recent changes to file names. A test can stop a process just before any
 * change.
 */
export class Disk {
  /** The number of changes made and bytes written so far. */
  changes = 0
  written = 0
  /** The latest changes, such as `fsync n1.journal`, for failure messages. */
  recentChanges: readonly string[] = []
  /** The largest number of bytes written between two fsyncs. */
  mostUnsynced = 0
  #unsynced = 0
  /** How many times a file has been fsynced, and how many times the folder has been closed. */
  fsyncs = 0
  closed = 0
  /** The number of calls to `list` and `read` so far, and the bytes that they have returned. */
  reads = 0
  bytesRead = 0
  /** Called after a file is fsynced. */
  onFsync: () => void = () => undefined

  /** The power fails just before the change with this number. */
  crashAt = Number.POSITIVE_INFINITY
  /** Whether the power has failed. */
  isDown = false
  /** The change with this number fails after writing half of its bytes, as on a full disk. Later changes succeed. */
  failAt = Number.POSITIVE_INFINITY
  /** Whether every change fails in that way. */
  isFull = false
  /** The call to `list` or `read` with this number fails. */
  failReadAt = Number.POSITIVE_INFINITY
  /** Whether a call has failed because of `failAt`, `isFull` or `failReadAt`. */
  hasFailed = false
  /** The last change that has failed, for failure messages. */
  failedChange = ""

  /** Every version of the folder's file names since the folder was last fsynced. */
  #nameVersions: readonly Names[]

  readonly #crashEffects: CrashEffects

  constructor(files: Files = new Map(), crashEffects: CrashEffects = { zeros: true, names: true }) {
    this.#crashEffects = crashEffects
    this.#nameVersions = [new Map([...files].map(([name, bytes]) => [name, { states: [bytes] }]))]
  }

  /** The files as a process sees them. */
  get files(): Files {
    return new Map([...this.#currentNames].map(([name, inode]) => [name, last(inode.states)]))
  }

  /** Opens the folder for a process. */
  open(): Folder {
    return {
      list: () => {
        this.#beginRead()
        return [...this.#currentNames.keys()]
      },
      read: (name) => {
        this.#beginRead()
        const bytes = Buffer.from(last(this.#find(name).states))
        this.bytesRead += bytes.length
        return bytes
      },
      write: (name, bytes) => {
        this.#changeByWriting(`write ${name}`, bytes, (written) => {
          this.#updateFile(name, () => noBytes)
          this.#append(name, written)
        })
      },
      append: (name, bytes) => {
        this.#changeByWriting(`append ${name}`, bytes, (written) => this.#append(name, written))
      },
      truncate: (name, length) => {
        this.#change(`truncate ${name} ${length}`, () => {
          this.#updateFile(name, (bytes) => resized(bytes, length))
        })
      },
      rename: (from, to) => {
        this.#change(`rename ${from} ${to}`, () => {
          const inode = this.#find(from)
          this.#setNames(this.#namesWithout(from, to).set(to, inode))
        })
      },
      remove: (name) => {
        this.#change(`remove ${name}`, () => {
          if (this.#currentNames.has(name)) this.#setNames(this.#namesWithout(name))
        })
      },
      fsync: (name) => {
        this.#unsynced = 0
        this.#change(`fsync ${name}`, () => {
          const inode = this.#findOrCreate(name)
          inode.states = [last(inode.states)]
        })
        this.fsyncs++
        this.onFsync()
      },
      fsyncFolder: () => {
        this.#change("fsyncFolder", () => {
          this.#nameVersions = [this.#currentNames]
        })
      },
      close: () => {
        this.closed++
      },
    }
  }

  /** Simulates a killed process: the power stays on, so the next process finds all data, fsynced or not. */
  keepPowerOn(): void {
    this.crashAt = Number.POSITIVE_INFINITY
    this.isDown = false
  }

  /** Yields every possible result of a crash at this point. */
  *outcomes(): Generator<CrashOutcome> {
    for (const [at, names] of this.#nameVersions.entries()) {
      const lost = this.#nameVersions.length - 1 - at
      for (const outcome of combinations([...names], this.#crashEffects)) {
        const losses = [...formatLostNames(lost), ...outcome.fileLosses]
        yield { files: outcome.files, description: losses.join(", ") || "all writes survive" }
      }
    }
  }

  /** Picks one possible result of a crash at this point, at random. */
  randomOutcome(random: Random): CrashOutcome {
    const all = [...this.outcomes()]
    if (!random.chance(0.3)) return random.pick(all)

    // Favour the first outcome, in which all unsynced data is lost.
    const worst = all[0] ?? random.pick(all)
    return random.pick([worst, random.pick(all)])
  }

  /** The files after the worst crash, in which everything that was not fsynced is lost. */
  get durable(): Files {
    const [names = new Map<string, Inode>()] = this.#nameVersions
    return new Map([...names].map(([name, { states }]) => [name, states[0] ?? noBytes]))
  }

  /** The files after a crash in which the changes to file names survive, but unsynced contents are lost. */
  get namesOnly(): Files {
    return new Map([...this.#currentNames].map(([name, { states }]) => [name, states[0] ?? noBytes]))
  }

  get #currentNames(): Names {
    return last(this.#nameVersions)
  }

  #requirePower(): void {
    if (this.isDown) throw new Error("the power is off")
  }

  #beginRead(): void {
    this.#requirePower()
    const fails = this.reads === this.failReadAt
    this.reads++
    if (!fails) return

    this.hasFailed = true
    throw systemError("EIO", "i/o error")
  }

  /**
   * Makes a change by calling `make`, unless the power or this change is set to fail.
   * @param call  the call of the folder, as a failure shows it
   * @param makeHalf  does the part of the change that still happens if the change fails
   */
  #change(call: string, make: () => void, makeHalf?: () => void): void {
    if (this.changes === this.crashAt) this.isDown = true
    this.#requirePower()

    const fails = this.changes === this.failAt || this.isFull
    this.changes++
    this.recentChanges = [...this.recentChanges, call].slice(-maxRecentChanges)
    if (!fails) return make()

    this.hasFailed = true
    this.failedChange = call
    makeHalf?.()
    throw systemError("ENOSPC", "no space left on device")
  }

  #changeByWriting(call: string, bytes: Uint8Array, make: (written: Uint8Array) => void): void {
    this.#change(
      call,
      () => make(bytes),
      () => make(bytes.subarray(0, Math.floor(bytes.length / 2))),
    )
  }

  #find(name: string): Inode {
    const inode = this.#currentNames.get(name)
    if (!inode) throw systemError("ENOENT", `no such file, ${name}`)
    return inode
  }

  #findOrCreate(name: string): Inode {
    const known = this.#currentNames.get(name)
    if (known) return known

    const inode = { states: [noBytes] }
    this.#setNames(new Map(this.#currentNames).set(name, inode))
    return inode
  }

  #namesWithout(...removed: readonly string[]): Map<string, Inode> {
    return new Map([...this.#currentNames].filter(([name]) => !removed.includes(name)))
  }

  /** Keeps the earlier versions of the names only if a crash can bring them back. */
  #setNames(names: Names): void {
    this.#nameVersions = this.#crashEffects.names ? [...this.#nameVersions, names] : [names]
  }

  #append(name: string, bytes: Uint8Array): void {
    this.written += bytes.length
    this.#unsynced += bytes.length
    this.mostUnsynced = Math.max(this.mostUnsynced, this.#unsynced)
    this.#updateFile(name, (before) => Buffer.concat([before, bytes]))
  }

  #updateFile(name: string, change: (before: Uint8Array) => Uint8Array): void {
    const inode = this.#findOrCreate(name)
    const before = last(inode.states)
    const after = change(before)
    if (after.length !== before.length) inode.states = [...inode.states, after]
  }
}

function systemError(code: string, message: string): Error {
  return Object.assign(new Error(`${code}: ${message}`), { code })
}

function last<T>(list: readonly T[]): T {
  const found = list.at(-1)
  if (found === undefined) throw new Error("the list is empty")
  return found
}

function resized(bytes: Uint8Array, length: number): Uint8Array {
  const result = new Uint8Array(length)
  result.set(bytes.subarray(0, length))
  return result
}

function formatLostNames(lost: number): readonly string[] {
  return lost === 0 ? [] : [`recent name changes lost: ${lost}`]
}

/** Every combination of the files' possible contents after a crash. */
function* combinations(
  names: readonly (readonly [string, Inode])[],
  crashEffects: CrashEffects,
): Generator<{ readonly files: Files; readonly fileLosses: readonly string[] }> {
  const [first, ...rest] = names
  if (!first) {
    yield { files: new Map(), fileLosses: [] }
    return
  }

  const [name, inode] = first
  for (const others of combinations(rest, crashEffects)) {
    for (const { bytes, description } of crashStates(inode, crashEffects)) {
      yield {
        files: new Map([[name, bytes], ...others.files]),
        fileLosses: description === "" ? others.fileLosses : [`${name}: ${description}`, ...others.fileLosses],
      }
    }
  }
}

/** Yields every content that one file can have after a crash. */
function* crashStates(
  { states }: Inode,
  crashEffects: CrashEffects,
): Generator<{ readonly bytes: Uint8Array; readonly description: string }> {
  for (const [i, bytes] of states.entries()) {
    const lost = states.length - 1 - i
    yield { bytes, description: lost === 0 ? "" : `recent changes lost: ${lost}` }
    const next = states[i + 1]
    if (next && next.length > bytes.length) yield* tornWrites(bytes, next, crashEffects)
  }
}

/**
 * The possible results of an interrupted append (a torn write): some bytes are written, and the others are zeros or
 * missing.
 */
function* tornWrites(
  before: Uint8Array,
  after: Uint8Array,
  { zeros }: CrashEffects,
): Generator<{ readonly bytes: Uint8Array; readonly description: string }> {
  const length = after.length - before.length
  const tearPoints = new Set(
    [1, 7, Math.floor(length / 2), length - 1].filter((tearAt) => tearAt > 0 && tearAt < length),
  )
  for (const tearAt of tearPoints) {
    const prefix = `of ${length} bytes appended, `
    const start = after.subarray(0, before.length + tearAt)
    yield { bytes: start, description: `${prefix}the first ${tearAt} are on disk` }
    if (!zeros) continue

    yield { bytes: resized(start, after.length), description: `${prefix}all but the first ${tearAt} are zeros` }
    const hole = Uint8Array.from(after)
    hole.fill(0, before.length, before.length + tearAt)
    yield { bytes: hole, description: `${prefix}the first ${tearAt} are zeros` }
  }

  if (zeros) yield { bytes: resized(before, after.length), description: `the ${length} bytes appended are zeros` }
}
