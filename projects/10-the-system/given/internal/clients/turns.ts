/** How many commands are read in one turn of the event loop. Reading more would delay a leader's heartbeats. */
const perTurn = 2_000

/** A long command counts as several commands, one for each block of this many bytes. */
const bytesPerCommand = 128

/** Given. Makes clients take turns when they send more than a server can read between two heartbeats. */
export class Turns {
  readonly #first: (() => void)[] = []
  readonly #later: (() => void)[] = []
  #read = 0
  #isNextSet = false

  /** Whether the read limit for this turn has been reached. */
  get isOver(): boolean {
    return this.#read >= perTurn
  }

  /** Records how much has been read from a client. Must be called after every read. */
  count(commands: number, bytes: number): void {
    this.#read += Math.max(commands, bytes / bytesPerCommand)
    this.#setNext()
  }

  /** @param isFirst  whether this client goes ahead of those about to start a long command */
  wait(read: () => void, isFirst: boolean): void {
    const queue = isFirst ? this.#first : this.#later
    queue.push(read)
    this.#setNext()
  }

  #setNext(): void {
    if (this.#isNextSet) return
    this.#isNextSet = true
    setImmediate(() => {
      this.#isNextSet = false
      this.#read = 0
      while (!this.isOver) {
        const read = this.#first.shift() ?? this.#later.shift()
        if (!read) return
        read()
      }
    })
  }
}
