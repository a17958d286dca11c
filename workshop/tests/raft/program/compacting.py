"""Adds snapshots (section 7) to the Raft in docs/adapters/python, for the tests to plant bugs in.

A discarded entry is None, so that positions stay as they are. Of the last one, the term is left.
"""

from dataclasses import dataclass

import raft


@dataclass
class Image:
    epoch: int
    length: int
    last: int  # the epoch of the last entry in it
    commands: list


class Peer(raft.Peer):
    def __init__(self, name, names, world, stored, batch):
        super().__init__(name, names, world, stored, batch)
        self.commands, self.base, self.image = [], 0, None
        if "image" in stored:
            self.discard(*stored["image"])
            self.restore()

    def decide(self, last):
        self.commands += [command for _, command in self.history[self.decided + 1 : last + 1]]
        super().decide(last)

    def discard(self, length, last, commands):
        self.base, self.image = length, [length, last, list(commands)]
        self.history[:length] = [None] * (length - 1) + [[last, None]]
        for at in range(length):
            self.world.store(str(at), None)
        self.world.store("length", len(self.history))
        self.world.store("image", self.image)

    def restore(self):
        length, _, commands = self.image
        self.decided, self.commands = length - 1, list(commands)
        self.world.execute({"index": length, "commands": commands})

    def compact(self):
        self.discard(self.decided + 1, self.epoch_before(self.decided + 1), self.commands)

    def sync(self, other):
        if self.role.guess[other] < self.base:
            return self.world.send(other, Image(self.epoch, *self.image))
        super().sync(other)

    def on_sync(self, sender, sync):
        if sync.epoch == self.epoch and sync.start < self.base:
            self.role = raft.Follower()
            return self.world.send(sender, raft.Synced(self.epoch, True, self.base))
        super().on_sync(sender, sync)

    def on_image(self, sender, image):
        if image.epoch < self.epoch:
            return self.world.send(sender, raft.Synced(self.epoch, False, image.length))
        self.role = raft.Follower()
        self.world.restart_timer()
        if image.length > self.decided + 1:
            if len(self.history) < image.length or self.epoch_before(image.length) != image.last:
                self.history = []
            self.discard(image.length, image.last, image.commands)
            self.restore()
        self.world.send(sender, raft.Synced(self.epoch, True, image.length))

    def count_copies(self):
        if sorted([len(self.history), *self.role.known.values()])[-self.majority] > self.base:
            super().count_copies()


def describe(peer, reply):
    """Turns the adapter's reply into one whose log begins after the snapshot."""
    base = {"index": peer.base, "term": peer.epoch_before(peer.base)}
    return {**reply, "base": base, "keep": 0, "log": peer.history[peer.base :]}


raft.Image = Image
