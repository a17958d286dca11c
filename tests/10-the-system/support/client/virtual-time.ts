/**
 * Runs a client and its scripted servers on real sockets, but in virtual time. The clocks stand still, and no timer
 * fires, while a connection is being made or bytes are in flight. So every pause and deadline is measured exactly,
 * however busy the machine is.
 */
import { createHook } from "node:async_hooks"
import { Socket } from "node:net"
import { turn, type After } from "#suite"

/**
 * The real delay that every timer is given, so that it never fires on its own. `VirtualTime` fires it when it is due.
 */
const oneHourMs = 3_600_000

/** The clocks advance by at most this many milliseconds at a time, for a client that polls them. */
const maxAdvanceMs = 10

interface HeldTimer {
  readonly timer: NodeJS.Timeout
  readonly delay: number
  readonly repeats: boolean
  due: number
}

export async function inVirtualTime(after: After, body: (time: VirtualTime) => Promise<void>): Promise<void> {
  await turn() // the timer that limits the test starts after its first `await`, and must stay in real time
  const time = new VirtualTime()
  after(() => time.end()) // in case the test is interrupted
  await body(time).finally(() => time.end())
}

export class VirtualTime {
  /** Milliseconds since the start. */
  now = 0
  #timers: HeldTimer[] = []
  /** The handles of both ends of every connection. */
  #handles: object[] = []
  readonly #real = { date: Date.now, precise: performance.now.bind(performance) }
  readonly #hook = createHook({
    init: (_id, type, _trigger, resource) => {
      if (type === "TCPWRAP") this.#handles.push(resource)
      if (isTimer(type, resource)) this.#hold(resource)
    },
  })

  constructor() {
    const date = Date.now()
    const precise = Math.round(performance.now())
    Date.now = () => date + this.now
    performance.now = () => precise + this.now
    this.#hook.enable()
  }

  /** Lets the event loop run, and time pass, until `isOver` returns true. It is called in every turn. */
  async runUntil(isOver: () => boolean): Promise<void> {
    for (;;) {
      await this.settle(isOver)
      if (isOver()) return
      this.#advance()
    }
  }

  /** Lets the event loop run until only a timer can make anything happen. No time passes. */
  async settle(isOver: () => boolean = () => false): Promise<void> {
    let quietTurns = 0
    while (quietTurns < 3 && !isOver()) {
      await turn()
      quietTurns = this.#isQuiet() ? quietTurns + 1 : 0
    }
  }

  /** Returns to real time. */
  end(): void {
    this.#hook.disable()
    Date.now = this.#real.date
    performance.now = this.#real.precise

    for (const { timer, delay, repeats } of this.#timers.splice(0).filter(isPending)) {
      setDelay(timer, delay, repeats)
      timer.refresh()
    }
  }

  /** Keeps a new timer from firing in real time. Node has no public way to do that, so this uses its private fields. */
  #hold(timer: NodeJS.Timeout): void {
    const delay = Math.ceil(Number(Reflect.get(timer, "_idleTimeout")))
    const repeats = Reflect.get(timer, "_repeat") !== null
    this.#timers.push({ timer, delay, repeats, due: this.now + delay })
    setDelay(timer, oneHourMs, repeats)
  }

  /** Moves the clocks forwards, and fires the first timer if it is due by then. */
  #advance(): void {
    this.#timers = this.#timers.filter(isPending)
    this.now = Math.min(this.now + maxAdvanceMs, ...this.#timers.map(({ due }) => due))
    const first = this.#timers.find(({ due }) => due === this.now)
    if (!first) return

    const callback: unknown = Reflect.get(first.timer, "_onTimeout")
    const args: unknown = Reflect.get(first.timer, "_timerArgs")
    if (first.repeats) first.due += first.delay
    else clearTimeout(first.timer)
    if (typeof callback === "function") Reflect.apply(callback, first.timer, Array.isArray(args) ? args : [])
  }

  /** Whether every open socket is connected to another, which has read all that it has written. */
  #isQuiet(): boolean {
    this.#handles = this.#handles.filter((handle) => socketOf(handle)?.destroyed !== true)
    const open = this.#handles.flatMap((handle) => socketOf(handle) ?? []).filter((socket) => !socket.readableEnded)

    const hasReadAll = (reader: Socket, writer: Socket): boolean =>
      reader.localPort === writer.remotePort &&
      reader.remotePort === writer.localPort &&
      reader.bytesRead === writer.bytesWritten
    return open.every((writer) => !writer.connecting && open.some((reader) => hasReadAll(reader, writer)))
  }
}

const isTimer = (type: string, _resource: object): _resource is NodeJS.Timeout => type === "Timeout"

const isPending = ({ timer }: HeldTimer): boolean => Reflect.get(timer, "_destroyed") !== true

function setDelay(timer: NodeJS.Timeout, delay: number, repeats: boolean): void {
  Reflect.set(timer, "_idleTimeout", delay)
  if (repeats) Reflect.set(timer, "_repeat", delay)
}

/** A handle refers to its socket under a symbol that Node does not export. */
function socketOf(handle: object): Socket | undefined {
  const values = Object.getOwnPropertySymbols(handle).map((key): unknown => Reflect.get(handle, key))
  return values.find((value) => value instanceof Socket)
}
