"""Lets the workshop test the Raft in raft.py. See docs/test-your-raft/README.md.

Copy this file, and change what mentions that Raft.
"""

import dataclasses
import json
import os
import sys
import traceback

# What the Raft prints must stay out of the replies. To see it, use sys.stderr instead of the null device.
replies = sys.stdout
sys.stdout = open(os.devnull, "w")
sys.dont_write_bytecode = True

import raft

# For each of the Raft's message classes, the nearest of Figure 2's four types.
TYPES = {"Ballot": "RequestVote", "Vote": "RequestVoteResponse", "Sync": "AppendEntries", "Synced": "AppendEntriesResponse"}


class Server:
    """One server, and its surroundings: it replaces the Raft's network, disk, timer and state machine."""

    def __init__(self, id, servers, disk, maxEntries):
        self.done = {"send": [], "save": {}, "apply": [], "reset": False}
        self.shown = []  # the log, as far as the workshop knows
        self.peer = raft.Peer(id, servers, self, disk, batch=maxEntries)

    # What the Raft calls. Each method only notes what it was asked to do.

    def send(self, to, message):
        name = type(message).__name__
        fields = dataclasses.asdict(message)  # a copy, since the Raft may change its lists later
        text = ", ".join(f"{key} {value}" for key, value in fields.items())
        self.done["send"].append({"to": to, "type": TYPES[name], "name": name, "text": text, "body": [name, fields]})

    def store(self, key, value):
        self.done["save"][key] = value

    def execute(self, command):
        self.done["apply"].append(command)

    def restart_timer(self):
        self.done["reset"] = True

    # What the workshop calls.

    def handle(self, call):
        if call["call"] == "timeout":
            self.peer.on_silence()
        elif call["call"] == "heartbeat":
            self.peer.on_pulse()
        elif call["call"] == "propose":
            self.peer.submit(call["command"])
        elif call["call"] == "receive":
            name, fields = call["body"]
            self.peer.on_message(call["from"], getattr(raft, name)(**fields))

    def describe(self):
        done = self.done
        self.done = {"send": [], "save": {}, "apply": [], "reset": False}

        log = [(term, command) for term, command in self.peer.history]
        keep = len(self.shown) if log[: len(self.shown)] == self.shown else 0
        self.shown = log

        return {
            "role": type(self.peer.role).__name__.lower(),
            "term": self.peer.epoch,
            "vote": self.peer.backed,
            "keep": keep,
            "log": log[keep:],
            "commit": self.peer.decided + 1,  # this Raft counts from 0, and the workshop wants the number of entries
            **done,
        }


servers = {}
for line in sys.stdin:
    call = json.loads(line)
    try:
        if call["call"] == "start":
            servers[call["id"]] = Server(call["id"], call["servers"], call["disk"], call["maxEntries"])
        servers[call["id"]].handle(call)
        reply = servers[call["id"]].describe()
    except Exception as error:
        frame = traceback.extract_tb(error.__traceback__)[-1]
        reply = {"error": repr(error), "where": f"{frame.filename}:{frame.lineno}"}

    print(json.dumps(reply), file=replies, flush=True)
