/** The part of the address after `#` holds the whole game: `late-post/write-to-n1+n1-copies-to-n2`. */

export interface Address {
  /** A level's id or number, `guide`, `levels` or `end`. Empty on a first visit. */
  readonly screen: string
  /** Moves in their written form. In the guided round, the number of lessons done. */
  readonly moves: string
  /** The reason that was chosen for "it cannot be broken", counted from 0. */
  readonly claim: number | null
}

export function readAddress(): Address {
  // Some programs encode the plus signs, or the spaces in an address that was typed.
  const [screen = "", moves = "", reason = ""] = location.hash
    .slice(1)
    .replace(/%2B/gi, "+")
    .replaceAll("%20", " ")
    .split("/")
  const claim = /^reason-(\d)$/.exec(reason)?.[1]
  return {
    screen,
    moves: moves.replaceAll("+", ";").replaceAll("-", " "),
    claim: claim === undefined ? null : Number(claim) - 1,
  }
}

/** Changes the address without a `hashchange`, and without a new entry in the history. */
export function writeAddress({ screen, moves, claim }: Address): void {
  const written = moves.replaceAll("; ", "+").replace(/,? /g, "-")
  const parts = [screen, written, claim === null ? "" : `reason-${claim + 1}`]
  history.replaceState(null, "", `#${parts.join("/").replace(/\/+$/, "")}`)
}
