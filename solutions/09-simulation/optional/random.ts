import type { Random } from "../../../projects/09-simulation/contract.ts"
import { requireNatural } from "../../../projects/09-simulation/given/check.ts"

/** Optional, rules 25 to 28. */
export function createRandom(seed: number): Random {
  requireNatural("seed", seed)
  return new Stream(scramble([seed % 2 ** 32, Math.floor(seed / 2 ** 32), 0, 1]))
}

/** Four 32-bit numbers. */
type State = readonly [number, number, number, number]

/**
 * Chris Doty-Humphrey's sfc32 generator: 128 bits of state and only 32-bit additions, shifts and XORs, which give the
 * same results on every machine.
 */
class Stream implements Random {
  /** The initial state. Forks depend on it, but not on how many numbers have been drawn. */
  readonly #beginning: State
  #a: number
  #b: number
  #c: number
  #counter: number

  constructor(beginning: State) {
    this.#beginning = beginning

    const [a, b, c, counter] = beginning
    this.#a = a
    this.#b = b
    this.#c = c
    this.#counter = counter
  }

  next(): number {
    // Combine 27 and 26 random bits into 53, the full precision of a number between 0 and 1.
    const high = this.#bits() >>> 5
    const low = this.#bits() >>> 6
    return (high * 2 ** 26 + low) / 2 ** 53
  }

  below(n: number): number {
    requireNatural("n", n, 1)
    return Math.floor(this.next() * n)
  }

  chance(probability: number): boolean {
    return this.next() < probability
  }

  pick<T>(list: readonly T[]): T {
    if (list.length === 0) throw new RangeError("pick: the list is empty")
    return list[this.below(list.length)] as T // T may include undefined
  }

  fork(name: string): Random {
    const [a, b, c, counter] = this.#beginning
    // Without `forkSalt`, a fork with an empty name would be identical to this stream.
    let state: State = scramble([a, b, c ^ forkSalt, counter])
    for (let i = 0; i < name.length; i++) {
      const [a, b, c, counter] = state
      state = round([a ^ name.charCodeAt(i), b, c, counter])
    }
    return new Stream(scramble(state))
  }

  /** Returns the next 32 bits. This is `round`, but it changes the state in place, which is faster. */
  #bits(): number {
    const sum = (this.#a + this.#b + this.#counter) | 0
    this.#counter = (this.#counter + 1) | 0
    this.#a = this.#b ^ (this.#b >>> 9)
    this.#b = (this.#c + (this.#c << 3)) | 0
    this.#c = (((this.#c << 21) | (this.#c >>> 11)) + sum) | 0
    return sum
  }
}

/** An arbitrary constant (2³² divided by the golden ratio) that is mixed into the state of every fork. */
const forkSalt = 0x9e3779b9

/** One step of sfc32. */
function round([a, b, c, counter]: State): State {
  const sum = (a + b + counter) | 0
  return [b ^ (b >>> 9), (c + (c << 3)) | 0, (((c << 21) | (c >>> 11)) + sum) | 0, (counter + 1) | 0]
}

/** After 20 rounds, every bit of the state depends on the whole input. */
function scramble(state: State): State {
  let mixed = state
  for (let i = 0; i < 20; i++) mixed = round(mixed)
  return mixed
}
