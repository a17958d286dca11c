/** How many commands are read in one turn of the event loop. Reading more would delay a leader's heartbeats. */
const perTurn = 2_000

/** A long command counts as several commands, one for each block of this many bytes. */
const bytesPerCommand = 128

/** Provided. Makes clients take turns when they send more than a server can read between two heartbeats. */
export class ReadScheduler {
  /** Waiting clients, as callbacks that read their input. Those in `#first` go before those in `#later`. */
  readonly #first: (() => void)[] = []
  readonly #later: (() => void)[] = []
  #commandsRead = 0
  #isNextTurnScheduled = false

  /** Whether the read limit for this turn has been reached. */
  get isOver(): boolean {
    return this.#commandsRead >= perTurn
  }

  /** Records how much has been read from a client. Must be called after every read. */
  count(commands: number, bytes: number): void {
    this.#commandsRead += Math.max(commands, bytes / bytesPerCommand)
    this.#scheduleNextTurn()
  }

  /**
   * Queues a client for a later turn of the event loop, in which `read` is called.
   * @param isFirst  whether this client goes ahead of the clients that are about to start a long command
   */
  wait(read: () => void, isFirst: boolean): void {
    const queue = isFirst ? this.#first : this.#later
    queue.push(read)
    this.#scheduleNextTurn()
  }

  #scheduleNextTurn(): void {
    if (this.#isNextTurnScheduled) return

    this.#isNextTurnScheduled = true
    setImmediate(() => {
      this.#isNextTurnScheduled = false
      this.#commandsRead = 0

      while (!this.isOver) {
        const read = this.#first.shift() ?? this.#later.shift()
        if (!read) return
        read()
      }
    })
  }
}
