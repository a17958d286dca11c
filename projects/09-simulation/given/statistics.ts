import type { Millis, Statistics } from "../contract.ts"

/** Provided. Collects a run's statistics. */
export class Tally {
  steps = 0
  sent = 0
  delivered = 0
  lost = 0
  answered = 0
  gaveUp = 0
  readonly #elections: Millis[] = []
  /** The time without a leader, not counting the current period. */
  #unavailable: Millis = 0
  /** When the current period without a leader began; `null` while there is a leader. */
  #leaderlessSince: Millis | null = 0

  /** Call this whenever a leader may have appeared or disappeared. */
  leader(exists: boolean, now: Millis): void {
    if (!exists) {
      this.#leaderlessSince ??= now
    } else if (this.#leaderlessSince !== null) {
      this.#elections.push(now - this.#leaderlessSince)
      this.#unavailable += now - this.#leaderlessSince
      this.#leaderlessSince = null
    }
  }

  /** Whether there has been a leader at any point since `time`. */
  hadLeaderSince(time: Millis): boolean {
    return this.#leaderlessSince === null || this.#leaderlessSince > time
  }

  statistics(now: Millis, commits: number): Statistics {
    const { steps, sent, delivered, lost, answered, gaveUp } = this
    return {
      steps,
      messages: { sent, delivered, lost },
      elections: [...this.#elections],
      unavailable: this.#unavailable + (this.#leaderlessSince === null ? 0 : now - this.#leaderlessSince),
      commits,
      messagesPerCommit: commits === 0 ? null : sent / commits,
      operations: { answered, gaveUp },
    }
  }
}
