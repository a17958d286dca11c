"""Project 4: a single server's log."""


def lastIndex(log):
    return log["base"]["index"] + len(log["entries"])


def lastTerm(log):
    return log["entries"][-1]["term"] if log["entries"] else log["base"]["term"]


def termAt(log, index):
    if index < log["base"]["index"] or index > lastIndex(log):
        return None
    if index == log["base"]["index"]:
        return log["base"]["term"]
    return log["entries"][position(log, index)]["term"]


def entriesFrom(log, index, max=None):
    return log["entries"][position(log, index) :][:max]


def appendNewCommand(log, term, command):
    return {**log, "entries": log["entries"] + [{"term": term, "command": command}]}


def appendEntries(log, prevIndex, prevTerm, entries):
    """Figure 2, AppendEntries RPC, steps 2 to 4."""
    if termAt(log, prevIndex) != prevTerm:
        return False, log

    for i, entry in enumerate(entries):
        index = prevIndex + 1 + i
        if termAt(log, index) != entry["term"]:
            kept = log["entries"][: position(log, index)]
            return True, {**log, "entries": kept + entries[i:]}

    # The message may be late. Nothing conflicts, so nothing may be removed.
    return True, log


def position(log, index):
    """Converts a log index to a position in the list of entries."""
    return index - log["base"]["index"] - 1
