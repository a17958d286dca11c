/** What a Raft may rely on. Messages may always be lost or late. */
export interface Assumptions {
  /** Messages between two servers never overtake each other or arrive twice. */
  readonly ordered: boolean
  /** Whether a message may arrive twice, if the network is not `ordered`. */
  readonly duplicates: boolean
  /** If not, a server that "crashes" keeps its memory. */
  readonly restarts: boolean
}
