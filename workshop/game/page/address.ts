/**
 * Reads and writes the URL's fragment, which holds the whole game: `#late-post/write-to-n1+n1-copies-to-n2`. The moves
 * of a win are in Base64, so that a friend who gets the link does not read the solution in it.
 */

export interface GameAddress {
  /** A level's id or number, `guide`, `levels` or `end`. Empty on a first visit. */
  readonly screen: string
  /** Moves in their written form. In the guided round, the number of lessons done. */
  readonly moves: string
  /** The reason that was chosen for "it cannot be broken", counted from 0. */
  readonly claim: number | null
  /**
   * Whether the game was played in this tab, as opposed to arriving in somebody's link. It is kept in `history.state`,
   * which survives a reload but is not part of a link.
   */
  readonly isOwn: boolean
}

/** A win is written as `/won/` and its game in Base64. */
const encodedWin = /\/won\/([A-Za-z\d+/]+)$/

function decodeWin(fragment: string): string {
  return fragment.replace(encodedWin, (whole, base64: string) => {
    const isCutShort = base64.length % 4 === 1 // `atob` rejects this length
    return isCutShort ? whole : `/${atob(base64)}`
  })
}

export function readAddress(): GameAddress {
  // Some programs encode the plus signs, or the spaces in an address that was typed.
  const fragment = location.hash.slice(1).replace(/%2B/gi, "+").replaceAll("%20", " ")
  const [screen = "", written = "", reason = ""] = decodeWin(fragment).split("/")

  const moves = written.replaceAll("+", ";").replaceAll("-", " ")
  const claim = /^reason-(\d)$/.exec(reason)?.[1]
  return {
    screen,
    moves,
    claim: claim === undefined ? null : Number(claim) - 1,
    isOwn: history.state === "own",
  }
}

/** Changes the address without a `hashchange`, and without a new entry in the history. */
export function writeAddress({ screen, moves, claim, isOwn }: GameAddress, isWon = false): void {
  let game = moves.replaceAll("; ", "+").replace(/,? /g, "-")
  if (claim !== null) game += `/reason-${claim + 1}`

  let fragment = `#${screen}`
  if (isWon) fragment += `/won/${btoa(game).replaceAll("=", "")}`
  else if (game !== "") fragment += `/${game}`

  history.replaceState(isOwn ? "own" : null, "", fragment)
}
