// Steps 2 to 4. Every `Server` uses `Disk` and `TimerPair`. They are in `optional/` because writing them is optional:
// until you do, your server gets ours.

import { serve, startService } from "#06-consensus"
import { restart } from "#08-testing"
import type { Effect, RaftNode, ServerId, Stepped } from "../../projects/03-planning/contract.ts"
import type { Service } from "../../projects/06-consensus/contract.ts"
import type { Distribution } from "../../projects/09-simulation/contract.ts"
import { Broken, messageOf } from "../../projects/09-simulation/given/broken.ts"
import type { ServerContext, Incoming, Proposal } from "../../projects/09-simulation/given/incoming.ts"
import { Disk } from "./optional/disk.ts"
import { store, type Values } from "../../projects/09-simulation/given/store.ts"
import { TimerPair, type TimerName } from "./optional/timers.ts"

/** A step that is being saved. */
interface Saving {
  readonly cancel: () => void
  /** Optional, rule 48. Lets `pause` finish the step later. */
  readonly finish: () => void
  /** Optional, rule 48. Whether the save finished while the server was paused. */
  isOver: boolean
}

/**
 * One server: the shell around `step`. Events from the network, from clients and from its own timers wait in one
 * queue. They are handled one at a time, and never while a step is being saved.
 */
export class Server {
  readonly id: ServerId
  readonly #context: ServerContext
  readonly #timers: TimerPair
  readonly #disk: Disk
  #node: RaftNode
  #service: Service<Values, Proposal> = startService(store)
  #queue: Incoming[] = []
  #saving: Saving | null = null
  /**
   * The number of active crash faults and pause faults on this server.
   * Pauses and overlapping faults are optional (rules 48 and 49). Without them, a boolean `isDown` replaces both.
   */
  #crashes = 0
  #pauses = 0

  constructor(node: RaftNode, context: ServerContext) {
    this.id = node.id
    this.#node = node
    this.#context = context
    this.#timers = new TimerPair(context.clock, context.timers, context.random.fork("timers"))
    this.#disk = new Disk(context.disk, context.random.fork("disk"))
    this.#startTimers()
  }

  /** Step 2, rules 6 and 7. */
  get node(): RaftNode {
    return this.#node
  }

  get isDown(): boolean {
    return this.#crashes > 0
  }

  /** Whether this server is neither down nor paused. The check of `#pauses` is optional (rule 48). */
  get runs(): boolean {
    return this.#crashes === 0 && this.#pauses === 0
  }

  /** Steps 2 and 4, rules 7 to 9, 11, 14 and 15. */
  receive(incoming: Incoming): void {
    if (this.isDown) return
    this.#queue.push(incoming)
    this.#drainQueue()
  }

  // ---- Crashes. ----

  /** Steps 3 and 4, rules 12 and 16. Returns a function that ends the crash. */
  crash(): () => void {
    // Counting is optional (rule 49): it matters only if crashes overlap.
    this.#crashes++
    if (this.#crashes === 1) this.#goDown()

    return () => {
      this.#crashes--
      if (this.#crashes === 0) this.#startTimers()
    }
  }

  /**
   * Everything that is not on disk is lost: the queue, the step that was being saved, the state machine, and the
   * waiting clients.
   */
  #goDown(): void {
    this.#timers.stop()
    this.#saving?.cancel()
    this.#saving = null
    this.#queue = []
    this.#service = startService(store)

    const before = this.#node
    this.#node = reportingErrors(() => restart(this.#context.raft, before))
    this.#context.onCrash(before, this.#node)
  }

  // ---- Handling events one at a time. ----

  #startTimers(): void {
    this.#startTimer("electionTimeout")
    this.#startTimer("heartbeatTimeout")
  }

  /** Steps 2 and 4, rules 8, 9 and 15. */
  #startTimer(name: TimerName): void {
    // The timer may already have fired, leaving its event in the queue. Restarting it also cancels that event.
    if (this.#queue.length > 0) this.#queue = this.#queue.filter(({ event }) => event.type !== name)

    this.#timers.start(name, () => {
      this.receive({ event: { type: name } })
    })
  }

  /** Steps 2 and 4, rules 7 and 14. */
  #drainQueue(): void {
    while (this.runs && this.#saving === null) {
      const incoming = this.#queue.shift()
      if (!incoming) return
      this.#handle(incoming)
    }
  }

  #handle(incoming: Incoming): void {
    const { event } = incoming
    // A timer restarts when its event is handled, not when it fires, so a busy server has only one such event in its
    // queue.
    if (event.type === "electionTimeout" || event.type === "heartbeatTimeout") this.#startTimer(event.type)

    const stepped = reportingErrors(() => this.#context.raft.step(this.#node, event))
    const time = this.#disk.timeToSave(this.#node, stepped.state)
    if (time === 0) this.#finish(incoming, stepped)
    else this.#save(time, incoming, stepped)
  }

  /** Step 4, rule 14. */
  #save(time: number, incoming: Incoming, stepped: Stepped<RaftNode, Effect>): void {
    const { clock } = this.#context
    const finish = () => {
      this.#saving = null
      this.#finish(incoming, stepped)
    }

    const cancel = clock.at(clock.now + time, () => {
      // Pauses are optional (rule 48). Without them, always call `finish`.
      if (this.#pauses > 0) saving.isOver = true
      else finish()
      this.#drainQueue()
    })
    const saving: Saving = { cancel, finish, isOver: false }
    this.#saving = saving
  }

  /**
   * Step 2, rules 9 and 10.
   * Called once the step has been saved. Switches to the new state and executes the effects.
   */
  #finish(incoming: Incoming, stepped: Stepped<RaftNode, Effect>): void {
    const { effects } = stepped
    const before = this.#node
    this.#node = stepped.state

    const { service, answers } = reportingErrors(() => serve(store, this.#service, effects, incoming.proposal))
    this.#service = service

    if (effects.some(({ type }) => type === "resetElectionTimer")) this.#startTimer("electionTimeout")
    this.#context.onStep({ incoming, before, stepped })
    for (const answer of answers) answer.proposal.reply(answer)
  }

  // ---- Optional: more faults. Each method returns a function that ends the fault. ----

  /** Optional, rules 48 and 49. */
  pause(): () => void {
    this.#pauses++
    return () => {
      this.#pauses--
      if (this.runs && this.#saving?.isOver) this.#saving.finish()
      this.#drainQueue()
    }
  }

  slowDown(extra: Distribution): () => void {
    return this.#disk.slowDown(extra)
  }

  drift(rate: number): () => void {
    return this.#timers.drift(rate)
  }
}

/** Step 2, rule 11. An error in the Raft under test is reported as a violation and must not crash the simulator. */
function reportingErrors<T>(attempt: () => T): T {
  try {
    return attempt()
  } catch (error) {
    throw new Broken("step throws", messageOf(error))
  }
}
