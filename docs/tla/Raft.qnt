// Section 5 of the Raft paper: what projects 4 to 7 build. Raft.tla is the TLA+ equivalent, definition for definition.
module Raft {
  // ---- Data ----

  type Server = str
  type Term = int
  type Index = int
  type Entry = { term: Term, command: str }
  type Log = List[Entry]

  // The four messages of Figure 2, each with its sender, its receiver, and the sender's term.
  type Message =
    | RequestVote({ from: Server, to: Server, term: Term, lastLogIndex: Index, lastLogTerm: Term })
    | RequestVoteResponse({ from: Server, to: Server, term: Term, voteGranted: bool })
    | AppendEntries({ from: Server, to: Server, term: Term, prevLogIndex: Index, prevLogTerm: Term,
        entries: Log, leaderCommit: Index })
    | AppendEntriesResponse({ from: Server, to: Server, term: Term, success: bool, matchIndex: Index })

  pure val Servers: Set[Server] = Set("n1", "n2", "n3")
  pure val Commands = Set("x", "y")
  pure val Nobody: Server = "nobody"

  // ---- State ----

  // serverVars: two persistent variables, and the role.
  var currentTerm: Server -> Term
  var votedFor: Server -> Server
  var role: Server -> str

  // candidateVars
  var votesGranted: Server -> Set[Server]

  // logVars
  var log: Server -> Log
  var commitIndex: Server -> Index

  // leaderVars
  var nextIndex: Server -> (Server -> Index)
  var matchIndex: Server -> (Server -> Index)

  // Every message ever sent. None is ever removed, so any may arrive late, twice, out of order, or never.
  var messages: Set[Message]

  // ghostVars: no action depends on them. They record the history that the properties need.
  var elections: Set[{ term: Term, leader: Server, log: Log }]
  var committed: Set[{ term: Term, index: Index, entry: Entry }]

  // ---- Helpers ----

  pure def Min(a: int, b: int): int = if (a < b) a else b
  pure def Max(a: int, b: int): int = if (a > b) a else b

  pure def LastTerm(l: Log): Term = if (length(l) == 0) 0 else l[length(l) - 1].term

  // Whether log l has an entry with term t at index n. Index 0 comes before all entries.
  pure def HasAt(l: Log, n: Index, t: Term): bool =
    if (n == 0) t == 0 else if (n > length(l)) false else l[n - 1].term == t

  pure def TermAt(l: Log, n: Index): Term = if (n == 0) 0 else l[n - 1].term

  // The entries of l at indexes m to n.
  pure def Part(l: Log, m: Index, n: Index): Log = if (m > n) [] else l.slice(m - 1, n)

  // Steps 3 and 4 of the AppendEntries receiver: entries are removed only if there is a conflict.
  pure def Merge(l: Log, prev: Index, entries: Log): Log =
    if (1.to(length(entries)).forall(k => HasAt(l, prev + k, entries[k - 1].term))) l
    else Part(l, 1, prev).concat(entries)

  pure def IsQuorum(s: Set[Server]): bool = size(s) * 2 > size(Servers)

  // "At least as up-to-date": the later last term wins; if the last terms are equal, the longer log wins.
  pure def IsUpToDate(l: Log, lastLogIndex: Index, lastLogTerm: Term): bool =
    or {
      lastLogTerm > LastTerm(l),
      and { lastLogTerm == LastTerm(l), lastLogIndex >= length(l) },
    }

  pure def TermOf(m: Message): Term = match m {
    | RequestVote(r) => r.term
    | RequestVoteResponse(r) => r.term
    | AppendEntries(r) => r.term
    | AppendEntriesResponse(r) => r.term
  }

  pure def ReceiverOf(m: Message): Server = match m {
    | RequestVote(r) => r.to
    | RequestVoteResponse(r) => r.to
    | AppendEntries(r) => r.to
    | AppendEntriesResponse(r) => r.to
  }

  // The AppendEntries from i to j: all entries from nextIndex on.
  def EntriesFor(i: Server, j: Server): Message = {
    val prev = nextIndex.get(i).get(j) - 1
    AppendEntries({
      from: i, to: j, term: currentTerm.get(i),
      prevLogIndex: prev, prevLogTerm: TermAt(log.get(i), prev),
      entries: Part(log.get(i), prev + 1, length(log.get(i))),
      leaderCommit: commitIndex.get(i),
    })
  }

  // The entries that i newly considers committed when its log is l and its commit index moves to n.
  def NewlyCommitted(i: Server, l: Log, n: Index): Set[{ term: Term, index: Index, entry: Entry }] =
    (commitIndex.get(i) + 1).to(n).map(k => { term: currentTerm.get(i), index: k, entry: l[k - 1] })

  // Quint has no UNCHANGED, so each variable must be given its old value.
  action UnchangedServer = all { currentTerm' = currentTerm, votedFor' = votedFor, role' = role }
  action UnchangedCandidate = all { votesGranted' = votesGranted }
  action UnchangedLog = all { log' = log, commitIndex' = commitIndex }
  action UnchangedLeader = all { nextIndex' = nextIndex, matchIndex' = matchIndex }
  action UnchangedGhost = all { elections' = elections, committed' = committed }
  action Send(sent: Set[Message]): bool = messages' = messages.union(sent)

  // ---- Initial state ----

  action Init = all {
    currentTerm' = Servers.mapBy(i => 0),
    votedFor' = Servers.mapBy(i => Nobody),
    role' = Servers.mapBy(i => "follower"),
    votesGranted' = Servers.mapBy(i => Set()),
    log' = Servers.mapBy(i => []),
    commitIndex' = Servers.mapBy(i => 0),
    nextIndex' = Servers.mapBy(i => Servers.mapBy(j => 1)),
    matchIndex' = Servers.mapBy(i => Servers.mapBy(j => 0)),
    messages' = Set(),
    elections' = Set(),
    committed' = Set(),
  }

  // ---- Actions a server takes on its own ----

  // A crash followed by a restart. Only the persistent state is kept.
  action Restart(i: Server): bool = all {
    role' = role.set(i, "follower"),
    votesGranted' = votesGranted.set(i, Set()),
    commitIndex' = commitIndex.set(i, 0),
    nextIndex' = nextIndex.set(i, Servers.mapBy(j => 1)),
    matchIndex' = matchIndex.set(i, Servers.mapBy(j => 0)),
    currentTerm' = currentTerm,
    votedFor' = votedFor,
    log' = log,
    messages' = messages,
    UnchangedGhost,
  }

  // Project 7, the campaign function.
  action ElectionTimeout(i: Server): bool = all {
    role.get(i) != "leader",
    currentTerm' = currentTerm.set(i, currentTerm.get(i) + 1),
    votedFor' = votedFor.set(i, i),
    role' = role.set(i, "candidate"),
    votesGranted' = votesGranted.set(i, Set(i)),
    Send(Servers.exclude(Set(i)).map(j => RequestVote({
      from: i, to: j, term: currentTerm.get(i) + 1,
      lastLogIndex: length(log.get(i)), lastLogTerm: LastTerm(log.get(i)),
    }))),
    UnchangedLog,
    UnchangedLeader,
    UnchangedGhost,
  }

  // Project 7, the becomeLeader trigger.
  action BecomeLeader(i: Server): bool = all {
    role.get(i) == "candidate",
    IsQuorum(votesGranted.get(i)),
    role' = role.set(i, "leader"),
    nextIndex' = nextIndex.set(i, Servers.mapBy(j => length(log.get(i)) + 1)),
    matchIndex' = matchIndex.set(i, Servers.mapBy(j => 0)),
    elections' = elections.union(Set({ term: currentTerm.get(i), leader: i, log: log.get(i) })),
    committed' = committed,
    currentTerm' = currentTerm,
    votedFor' = votedFor,
    messages' = messages,
    UnchangedCandidate,
    UnchangedLog,
  }

  // Project 5, the propose handler.
  action Propose(i: Server, command: str): bool = all {
    role.get(i) == "leader",
    log' = log.set(i, log.get(i).append({ term: currentTerm.get(i), command: command })),
    commitIndex' = commitIndex,
    messages' = messages,
    UnchangedServer,
    UnchangedCandidate,
    UnchangedLeader,
    UnchangedGhost,
  }

  // Project 5, the sendEntries function. Here a leader may call it at any time, not just after certain events.
  action SendEntries(i: Server, j: Server): bool = all {
    i != j,
    role.get(i) == "leader",
    Send(Set(EntriesFor(i, j))),
    UnchangedServer,
    UnchangedCandidate,
    UnchangedLog,
    UnchangedLeader,
    UnchangedGhost,
  }

  // Project 6, the advanceCommitIndex trigger. Here commitIndex may advance to any allowed index, not just the largest.
  action AdvanceCommitIndex(i: Server, n: Index): bool = all {
    role.get(i) == "leader",
    n > commitIndex.get(i),
    n <= length(log.get(i)),
    TermAt(log.get(i), n) == currentTerm.get(i),
    IsQuorum(Set(i).union(Servers.filter(j => matchIndex.get(i).get(j) >= n))),
    commitIndex' = commitIndex.set(i, n),
    committed' = committed.union(NewlyCommitted(i, log.get(i), n)),
    elections' = elections,
    log' = log,
    messages' = messages,
    UnchangedServer,
    UnchangedCandidate,
    UnchangedLeader,
  }

  // ---- Message handling ----

  // Project 7, the newerTerm guard. The message is left in place for the next step to handle.
  action NewerTerm(i: Server, m: Message): bool = all {
    TermOf(m) > currentTerm.get(i),
    currentTerm' = currentTerm.set(i, TermOf(m)),
    votedFor' = votedFor.set(i, Nobody),
    role' = role.set(i, "follower"),
    votesGranted' = votesGranted.set(i, Set()),
    messages' = messages,
    UnchangedLog,
    UnchangedLeader,
    UnchangedGhost,
  }

  // Project 7, the olderTerm guard: refuses a request from an older term.
  action OlderTerm(i: Server, m: Message): bool = all {
    TermOf(m) < currentTerm.get(i),
    match m {
      | RequestVote(r) => Send(Set(RequestVoteResponse({
          from: i, to: r.from, term: currentTerm.get(i), voteGranted: false })))
      | AppendEntries(r) => Send(Set(AppendEntriesResponse({
          from: i, to: r.from, term: currentTerm.get(i), success: false, matchIndex: 0 })))
      | _ => messages' = messages
    },
    UnchangedServer,
    UnchangedCandidate,
    UnchangedLog,
    UnchangedLeader,
    UnchangedGhost,
  }

  // Project 7.
  action HandleRequestVote(i: Server, m: Message): bool = match m {
    | RequestVote(r) => {
        val granted = and {
          Set(Nobody, r.from).contains(votedFor.get(i)),
          IsUpToDate(log.get(i), r.lastLogIndex, r.lastLogTerm),
        }
        all {
          r.term == currentTerm.get(i),
          votedFor' = if (granted) votedFor.set(i, r.from) else votedFor,
          currentTerm' = currentTerm,
          role' = role,
          Send(Set(RequestVoteResponse({
            from: i, to: r.from, term: currentTerm.get(i), voteGranted: granted }))),
          UnchangedCandidate,
          UnchangedLog,
          UnchangedLeader,
          UnchangedGhost,
        }
      }
    | _ => Never
  }

  // Project 7.
  action HandleRequestVoteResponse(i: Server, m: Message): bool = match m {
    | RequestVoteResponse(r) => all {
        r.term == currentTerm.get(i),
        role.get(i) == "candidate",
        r.voteGranted,
        not(votesGranted.get(i).contains(r.from)),
        votesGranted' = votesGranted.setBy(i, votes => votes.union(Set(r.from))),
        messages' = messages,
        UnchangedServer,
        UnchangedLog,
        UnchangedLeader,
        UnchangedGhost,
      }
    | _ => Never
  }

  // Projects 5 and 6. As in project 7, a candidate also steps down.
  action HandleAppendEntries(i: Server, m: Message): bool = match m {
    | AppendEntries(r) => {
        val success = HasAt(log.get(i), r.prevLogIndex, r.prevLogTerm)
        val last = r.prevLogIndex + length(r.entries)
        val merged = if (success) Merge(log.get(i), r.prevLogIndex, r.entries) else log.get(i)
        val commit =
          if (success) Max(commitIndex.get(i), Min(r.leaderCommit, last)) else commitIndex.get(i)
        all {
          r.term == currentTerm.get(i),
          role.get(i) != "leader",
          role' = role.set(i, "follower"),
          log' = log.set(i, merged),
          commitIndex' = commitIndex.set(i, commit),
          committed' = committed.union(NewlyCommitted(i, merged, commit)),
          elections' = elections,
          currentTerm' = currentTerm,
          votedFor' = votedFor,
          Send(Set(AppendEntriesResponse({
            from: i, to: r.from, term: currentTerm.get(i),
            success: success, matchIndex: if (success) last else 0 }))),
          UnchangedCandidate,
          UnchangedLeader,
        }
      }
    | _ => Never
  }

  // Project 5: a success reply can only raise matchIndex; a refusal lowers nextIndex but keeps it above matchIndex.
  action HandleAppendEntriesResponse(i: Server, m: Message): bool = match m {
    | AppendEntriesResponse(r) => {
        val j = r.from
        val nextJ = nextIndex.get(i).get(j)
        val matchJ = matchIndex.get(i).get(j)
        all {
          r.term == currentTerm.get(i),
          role.get(i) == "leader",
          if (r.success) r.matchIndex > matchJ else nextJ > matchJ + 1,
          matchIndex' = if (r.success) matchIndex.setBy(i, matches => matches.set(j, r.matchIndex)) else matchIndex,
          nextIndex' = nextIndex.setBy(i, nexts =>
            nexts.set(j, if (r.success) r.matchIndex + 1 else nextJ - 1)),
          messages' = messages,
          UnchangedServer,
          UnchangedCandidate,
          UnchangedLog,
          UnchangedGhost,
        }
      }
    | _ => Never
  }

  // An action that is never enabled, used for other message types. Quint still requires a next value for each variable.
  action Never: bool = all {
    false,
    messages' = messages,
    UnchangedServer,
    UnchangedCandidate,
    UnchangedLog,
    UnchangedLeader,
    UnchangedGhost,
  }

  action Receive(i: Server, m: Message): bool = all {
    i == ReceiverOf(m),
    any {
      NewerTerm(i, m),
      OlderTerm(i, m),
      HandleRequestVote(i, m),
      HandleRequestVoteResponse(i, m),
      HandleAppendEntries(i, m),
      HandleAppendEntriesResponse(i, m),
    },
  }

  // ---- Everything that can happen ----

  action Next: bool = any {
    nondet i = oneOf(Servers)
    Restart(i),

    nondet i = oneOf(Servers)
    ElectionTimeout(i),

    nondet i = oneOf(Servers)
    BecomeLeader(i),

    nondet i = oneOf(Servers)
    nondet command = oneOf(Commands)
    Propose(i, command),

    nondet i = oneOf(Servers)
    nondet j = oneOf(Servers)
    SendEntries(i, j),

    nondet i = oneOf(Servers)
    nondet n = oneOf(1.to(length(log.get(i))))
    AdvanceCommitIndex(i, n),

    nondet m = oneOf(messages)
    Receive(ReceiverOf(m), m),
  }

  // ---- What must hold: Figure 3 ----

  // Two elections in the same term have the same winner.
  val ElectionSafety = elections.forall(e => elections.forall(f => e.term == f.term implies e.leader == f.leader))

  // If two logs have an entry with the same index and term, they are identical up to that entry.
  val LogMatching = tuples(Servers, Servers).forall(((i, j)) =>
    1.to(Min(length(log.get(i)), length(log.get(j)))).forall(n =>
      TermAt(log.get(i), n) == TermAt(log.get(j), n) implies
        Part(log.get(i), 1, n) == Part(log.get(j), 1, n)))

  // If an entry was committed in some term, the leaders of all later terms had it when they were elected.
  val LeaderCompleteness = committed.forall(c => elections.forall(e => e.term > c.term implies
    and { length(e.log) >= c.index, Part(e.log, c.index, c.index) == [c.entry] }))

  // No two different entries are ever considered committed at the same index.
  val StateMachineSafety = committed.forall(c => committed.forall(d => c.index == d.index implies c.entry == d.entry))

  // A leader only appends to its log. This is a property of steps, so it is not an invariant: TLC checks it, `quint run` does not.
  temporal LeaderAppendOnly = always(Servers.forall(i =>
    (role.get(i) == "leader" and next(role).get(i) == "leader" and next(currentTerm).get(i) == currentTerm.get(i))
      implies Part(next(log).get(i), 1, length(log.get(i))) == log.get(i)))

  // ---- For `quint run` ----

  // Quint counts the runs that reach each of these situations.
  observation secondLeader = size(elections) > 1
  observation someCommit = size(committed) > 0

  action init = Init

  // The steps of Next that make progress. A run in which nothing goes wrong takes only these steps.
  action Work: bool = any {
    nondet i = oneOf(Servers)
    BecomeLeader(i),

    nondet i = oneOf(Servers.filter(k => role.get(k) == "leader"))
    nondet command = oneOf(Commands)
    Propose(i, command),

    nondet i = oneOf(Servers)
    nondet j = oneOf(Servers.filter(k => nextIndex.get(i).get(k) <= length(log.get(i))))
    SendEntries(i, j),

    nondet i = oneOf(Servers)
    nondet n = oneOf(1.to(length(log.get(i))))
    AdvanceCommitIndex(i, n),

    nondet m = oneOf(messages.filter(k => TermOf(k) >= currentTerm.get(ReceiverOf(k))))
    Receive(ReceiverOf(m), m),

    nondet m = oneOf(messages.filter(k => TermOf(k) >= currentTerm.get(ReceiverOf(k))))
    Receive(ReceiverOf(m), m),
  }

  // The same steps as Next, but progress is more likely, so that random runs get further.
  action step = any { Next, Work, Work, Work, Work, Work, Work }
}
