"""Project 6: committing entries and replying to clients."""

from log_replication import step as replicate
from the_log import entriesFrom, lastIndex, termAt


def isQuorum(node, agrees):
    """Whether the servers that agree are a majority of each voter list."""
    lists = [servers for servers in (node["voters"], node["oldVoters"]) if servers]
    return all(sum(map(agrees, servers)) * 2 > len(servers) for servers in lists)


def step(node, event):
    node, effects = replicate(node, event)
    if event["type"] == "AppendEntries":
        node = followCommit(node, event, effects)

    node = advanceCommitIndex(node)
    return applyCommitted(node, effects)


def followCommit(node, message, effects):
    """Figure 2, AppendEntries RPC, step 5. The reply to the message says how far the log matches the leader's."""
    for effect in effects:
        if effect["type"] == "send" and effect["message"]["type"] == "AppendEntriesResponse":
            index = min(message["leaderCommit"], effect["message"]["matchIndex"])
            return {**node, "commitIndex": max(node["commitIndex"], index)}
    return node


def advanceCommitIndex(node):
    """Figure 2, the last rule for leaders."""
    if node["role"] != "leader":
        return node

    for index in sorted({lastIndex(node["log"]), *node["matchIndex"].values()}, reverse=True):
        # An entry from an older term can still be overwritten, even if a majority has it (Figure 8).
        if index <= node["commitIndex"] or termAt(node["log"], index) != node["currentTerm"]:
            return node
        if isQuorum(node, lambda server: server == node["id"] or node["matchIndex"].get(server, 0) >= index):
            return {**node, "commitIndex": index}

    return node


def applyCommitted(node, effects):
    first = node["lastApplied"] + 1
    last = node["commitIndex"]
    if first > last:
        return node, effects

    entries = entriesFrom(node["log"], first, last + 1 - first)
    applied = [{"type": "apply", "index": first + i, "entry": entry} for i, entry in enumerate(entries)]
    return {**node, "lastApplied": last}, effects + applied


def startService(machine):
    return {"machine": machine["initial"], "waiting": []}


def serve(machine, service, effects, *proposal):
    state = service["machine"]
    waiting = service["waiting"]
    answers = []

    for effect in effects:
        if effect["type"] in ("accepted", "refused") and not proposal:
            raise TypeError("the proposal is missing")

        if effect["type"] == "accepted":
            waiting = waiting + [{"index": effect["index"], "term": effect["term"], "proposal": proposal[0]}]
        elif effect["type"] == "refused":
            answers.append({"type": "refused", "proposal": proposal[0], "leader": effect["leader"]})
        elif effect["type"] == "apply":
            index = effect["index"]
            term = effect["entry"]["term"]
            command = effect["entry"]["command"]
            if command is not None:
                applied = machine["apply"](state, command)
                state = applied["state"]

            decided = [pending for pending in waiting if isDecided(pending, index, term)]
            waiting = [pending for pending in waiting if not isDecided(pending, index, term)]
            for pending in sorted(decided, key=lambda pending: pending["index"]):
                if pending["term"] != term:
                    answers.append({"type": "overwritten", "proposal": pending["proposal"]})
                elif command is not None:
                    answers.append({"type": "applied", "proposal": pending["proposal"], "result": applied["result"]})

    return {"machine": state, "waiting": waiting}, answers


def isDecided(pending, index, term):
    """Whether a proposal's outcome is known, now that an entry with this index and term has been applied."""
    # Terms in a log never decrease, so no entry from an older term can follow an entry from this term.
    cannotFollow = pending["index"] > index and pending["term"] < term
    return pending["index"] == index or cannotFollow
