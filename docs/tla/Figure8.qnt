// Figure 8 of the paper, with three servers: why a leader only counts replicas of entries from its own term.
module Figure8 {
  import Raft.* from "./Raft"

  // Delivers a previously sent message.
  action Deliver(m: Message): bool = all {
    messages.contains(m),
    Receive(ReceiverOf(m), m),
  }

  def Ask(i: Server, j: Server): Message = RequestVote({
    from: i, to: j, term: currentTerm.get(i),
    lastLogIndex: length(log.get(i)), lastLogTerm: LastTerm(log.get(i)),
  })

  def Grant(j: Server, i: Server): Message = RequestVoteResponse({
    from: j, to: i, term: currentTerm.get(j), voteGranted: true
  })

  def Answer(j: Server, i: Server, success: bool, n: Index): Message = AppendEntriesResponse({
    from: j, to: i, term: currentTerm.get(j), success: success, matchIndex: n
  })

  // Voter j learns of the new term and votes for i, which becomes the leader.
  run Elect(i: Server, j: Server): bool =
    ElectionTimeout(i)
      .then(Deliver(Ask(i, j)))
      .then(Deliver(Ask(i, j)))
      .then(Deliver(Grant(j, i)))
      .then(BecomeLeader(i))

  // n1 leads term 1 and receives x. n2 leads term 2 and receives y. n1 leads term 3 and copies x to n3, so x, a
  // term 1 entry, is now on two of three servers.
  run Prelude: bool =
    Init
      .then(Elect("n1", "n3"))
      .then(Propose("n1", "x"))
      .then(ElectionTimeout("n2")) // for term 1, which n1 has already won
      .then(Elect("n2", "n3"))
      .then(Propose("n2", "y"))
      .then(Restart("n1"))
      .then(ElectionTimeout("n1")) // for term 2, which n2 has already won
      .then(Elect("n1", "n3"))
      .then(SendEntries("n1", "n3")) // carries no entries; only checks whether n3 has x
      .then(Deliver(EntriesFor("n1", "n3")))
      .then(Deliver(Answer("n3", "n1", false, 0)))
      .then(SendEntries("n1", "n3")) // carries x
      .then(Deliver(EntriesFor("n1", "n3")))
      .then(Deliver(Answer("n3", "n1", true, 1)))
      .expect(Set("n1", "n3").forall(i => log.get(i) == [{ term: 1, command: "x" }]))

  // Even so, n1 must not commit x.
  run mustWaitTest: bool = Prelude.then(AdvanceCommitIndex("n1", 1).fail())

  // That is because n2, whose last entry has a later term, can still win term 4 with n3's vote.
  run canBeOverwrittenTest: bool =
    Prelude
      .then(Restart("n2"))
      .then(ElectionTimeout("n2")) // for term 3, which n1 has already won
      .then(Elect("n2", "n3"))
      .expect(log.get("n2") == [{ term: 2, command: "y" }])

  // Figure 3 still holds after twenty random steps. Without the rule, some runs commit x and then lose it.
  run staysSafeTest: bool =
    Prelude
      .then(20.reps(_ => step))
      .expect(ElectionSafety and LogMatching and LeaderCompleteness and StateMachineSafety)

  // Once n1 replicates an entry from its own term after x, it commits both. Then n2 cannot win, because n3 refuses.
  run currentTermFirstTest: bool =
    Prelude
      .then(Propose("n1", "z"))
      .then(SendEntries("n1", "n3"))
      .then(Deliver(AppendEntries({
        from: "n1", to: "n3", term: 3, prevLogIndex: 1, prevLogTerm: 1,
        entries: [{ term: 3, command: "z" }], leaderCommit: 0
      })))
      .then(Deliver(Answer("n3", "n1", true, 2)))
      .then(AdvanceCommitIndex("n1", 2))
      .then(Restart("n2"))
      .then(ElectionTimeout("n2"))
      .then(ElectionTimeout("n2"))
      .then(Deliver(Ask("n2", "n3")))
      .then(Deliver(Ask("n2", "n3")))
      .expect(votedFor.get("n3") == Nobody and size(committed) == 2 and LeaderCompleteness)
}
