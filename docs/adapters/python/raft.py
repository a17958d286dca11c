"""A small Raft of a design unlike the course's, for adapter.py to test.

It has mutable objects, a class for each role, and callbacks instead of effects. Positions in the log count from 0.
"""

from dataclasses import dataclass


@dataclass
class Ballot:
    epoch: int
    newest: list  # the epoch of the candidate's last entry, and the length of its history


@dataclass
class Vote:
    epoch: int
    yes: bool


@dataclass
class Sync:
    epoch: int
    start: int  # the position of the first entry
    before: int  # the epoch of the entry before it
    entries: list
    decided: int


@dataclass
class Synced:
    epoch: int
    ok: bool
    length: int  # how many entries match or, if not ok, where to try next


class Follower:
    pass


class Candidate:
    def __init__(self, name):
        self.backers = {name}


class Leader:
    def __init__(self, others, length):
        self.guess = dict.fromkeys(others, length)
        self.known = dict.fromkeys(others, 0)


class Peer:
    def __init__(self, name, names, world, stored, batch):
        self.name = name
        self.world = world
        self.batch = batch
        self.others = [other for other in names if other != name]
        self.majority = len(names) // 2 + 1

        self.epoch, self.backed = stored.get("promise", [0, None])
        self.history = [stored[str(at)] for at in range(stored.get("length", 0))]

        self.role = Follower()
        self.decided = -1

    def promise(self, epoch, backed):
        self.epoch, self.backed = epoch, backed
        self.world.store("promise", [epoch, backed])

    def write(self, at, entry):
        self.history[at:] = [entry]
        self.world.store(str(at), entry)
        self.world.store("length", len(self.history))

    def epoch_before(self, at):
        return self.history[at - 1][0] if at > 0 else 0

    def newest(self):
        return [self.epoch_before(len(self.history)), len(self.history)]

    def decide(self, last):
        while self.decided < last:
            self.decided += 1
            self.world.execute(self.history[self.decided][1])

    def on_silence(self):
        self.promise(self.epoch + 1, self.name)
        self.role = Candidate(self.name)
        for other in self.others:
            self.world.send(other, Ballot(self.epoch, self.newest()))
        self.count_votes()

    def on_pulse(self):
        for other in self.others:
            self.sync(other)

    def submit(self, command):
        self.write(len(self.history), [self.epoch, command])
        self.count_copies()
        for other in self.others:
            if self.role.guess[other] == len(self.history) - 1:
                self.sync(other)

    def on_message(self, sender, message):
        if message.epoch > self.epoch:
            self.promise(message.epoch, None)
            self.role = Follower()
        getattr(self, "on_" + type(message).__name__.lower())(sender, message)

    def on_ballot(self, sender, ballot):
        yes = ballot.epoch == self.epoch and self.backed in (None, sender) and ballot.newest >= self.newest()
        if yes:
            self.promise(self.epoch, sender)
            self.world.restart_timer()
        self.world.send(sender, Vote(self.epoch, yes))

    def on_vote(self, sender, vote):
        if isinstance(self.role, Candidate) and vote.epoch == self.epoch and vote.yes:
            self.role.backers.add(sender)
            self.count_votes()

    def count_votes(self):
        if len(self.role.backers) >= self.majority:
            self.role = Leader(self.others, len(self.history))
            self.on_pulse()

    def sync(self, other):
        start = self.role.guess[other]
        entries = self.history[start : start + self.batch]
        self.world.send(other, Sync(self.epoch, start, self.epoch_before(start), entries, self.decided))

    def on_sync(self, sender, sync):
        if sync.epoch < self.epoch:
            return self.world.send(sender, Synced(self.epoch, False, sync.start))

        self.role = Follower()
        self.world.restart_timer()
        if sync.start > len(self.history) or self.epoch_before(sync.start) != sync.before:
            return self.world.send(sender, Synced(self.epoch, False, min(sync.start - 1, len(self.history))))

        for at, entry in enumerate(sync.entries, sync.start):
            if at == len(self.history) or self.history[at][0] != entry[0]:
                self.write(at, entry)

        length = sync.start + len(sync.entries)
        self.decide(min(sync.decided, length - 1))
        self.world.send(sender, Synced(self.epoch, True, length))

    def on_synced(self, sender, synced):
        if not isinstance(self.role, Leader) or synced.epoch != self.epoch:
            return

        known, guess = self.role.known, self.role.guess
        if synced.ok:
            known[sender] = max(known[sender], synced.length)
            self.count_copies()

        better = max(known[sender], guess[sender] if synced.ok else min(guess[sender], synced.length))
        if better != guess[sender]:
            guess[sender] = better
            if better < len(self.history):
                self.sync(sender)

    def count_copies(self):
        length = sorted([len(self.history), *self.role.known.values()])[-self.majority]
        if self.epoch_before(length) == self.epoch:
            self.decide(length - 1)
