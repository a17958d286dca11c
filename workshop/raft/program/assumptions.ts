/**
 * What a Raft behind `--program` may assume about its network and its servers, as set by `--ordered`, `--no-duplicates`
 * and `--no-restarts`. Messages may always be lost or late.
 */
export interface Assumptions {
  /** Messages between two servers never overtake each other or arrive twice. */
  readonly ordered: boolean
  /** Whether a message may arrive twice, if the network is not `ordered`. */
  readonly duplicates: boolean
  /** Whether a crash really restarts the server. If not, a server that "crashes" keeps its memory. */
  readonly restarts: boolean
}
