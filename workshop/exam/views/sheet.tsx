/**
 * The "sheet of moves": the printed page of an exam paper that explains the moves and the rules that the servers
 * follow.
 */

/**
 * Each move, with an explanation that lets a student play it on paper. `workshop/tests/exam/by-the-sheet.ts`
 * implements this text independently, and a test compares that with the real Raft.
 */
const moves = [
  [
    "elect n1 with n2 n3",
    "A whole election. n1, which must not be a leader, moves to the first term that is above its own and those of n2 and n3, and asks just these two. Both must vote for it, and then it leads. It adds no entry. The other servers hear nothing, so an old leader goes on leading.",
  ],
  ["write to n1", "The leader n1 adds a new entry, with its term, to its own log. No other server gets it yet."],
  [
    "n1 copies to n2",
    "n1 must be a leader. If n2 is in a later term, n1 only hears of that term. Otherwise n1 sends, in one request, all its entries after the last one that both logs share. n2 adds them. If it has another entry in one of those places, it first deletes that one and all after it. Then n2 confirms that it has n1's log.",
  ],
  ["restart n1", "n1 comes back as a follower, with its log, its term and its vote."],
  ["n1 times out", "n1, which must not be a leader, adds 1 to its term, becomes a candidate, and votes for itself."],
  [
    "n1 asks n2",
    "The candidate n1 asks n2 for its vote, and gets the reply, which may be no. With three votes, its own included, it leads.",
  ],
  ["deliver", "If the question says that a message is on its way, it arrives now. So does the reply to it."],
] as const

export function SheetOfMoves() {
  return (
    <div class="sheet">
      <h2>The sheet of moves</h2>
      <p>
        There are five servers, so a majority is three. You are the network and the clock: something happens only if one
        of your moves says so, and all other messages are lost. In the pictures, a leader has a crown, and each box is
        an entry, with the name of its write and the term in which it was created. “Saved” means the same as
        “committed”.
      </p>
      <table>
        {moves.map(([move, meaning]) => (
          <tr>
            <th scope="row">
              <code>{move}</code>
            </th>
            <td>{meaning}</td>
          </tr>
        ))}
      </table>
      <p>
        You may name any servers, and use each move as often as you like. Write one move on each line. Copying to two
        servers, or asking two, is two moves.
      </p>
      <h3>The servers follow these rules, except for the flaw that a question names</h3>
      <p>
        <b>Terms.</b> A server refuses a request from an earlier term. When it hears of a later term, in a request or a
        reply, it moves to that term, as a follower that has not voted yet. A candidate also becomes a follower when the
        leader of its own term copies to it.
      </p>
      <p>
        <b>Votes.</b> A server refuses its vote if it has voted for another server in that term, or if its own log is
        more up to date than the candidate's. A log is more up to date if its last entry is from a later term, or if
        those terms are equal and it is longer.
      </p>
      <p>
        <b>Saved.</b> A leader says “saved” for an entry from its own term, and for all entries before it, as soon as it
        knows that a majority has that entry. It counts itself, and the followers that have confirmed the entry since
        its election.
      </p>
    </div>
  )
}
