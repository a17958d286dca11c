"""Project 4: a single server's log."""


def lastIndex(log):
    return log["base"]["index"] + len(log["entries"])


def lastTerm(log):
    return log["entries"][-1]["term"] if log["entries"] else log["base"]["term"]


def termAt(log, index):
    natural("index", index)
    at = index - log["base"]["index"]
    if at == 0:
        return log["base"]["term"]
    return log["entries"][at - 1]["term"] if 0 < at <= len(log["entries"]) else None


def entriesFrom(log, index, max=None):
    natural("index", index)
    if max is not None:
        natural("max", max)
    at = index - log["base"]["index"] - 1
    if not 0 <= at <= len(log["entries"]):
        raise ValueError(f"index {index} is outside the log")
    return log["entries"][at:][:max]


def appendNewCommand(log, term, command):
    natural("term", term)
    if term < lastTerm(log):
        raise ValueError(f"term {term} is older than the log's last term")
    return {**log, "entries": log["entries"] + [{"term": term, "command": command}]}


def appendEntries(log, prevIndex, prevTerm, entries):
    natural("prevIndex", prevIndex)
    natural("prevTerm", prevTerm)
    for entry in entries:
        natural("the term of one of the entries", entry["term"])
    base, own = log["base"], log["entries"]
    if prevIndex < base["index"]:
        # The entry at prevIndex has been compacted, so the message is checked at the base.
        gone = base["index"] - prevIndex
        terms = [prevTerm] + [entry["term"] for entry in entries]
        if gone > len(entries):
            return terms[-1] <= base["term"], log
        return appendEntries(log, base["index"], terms[gone], entries[gone:])
    if termAt(log, prevIndex) != prevTerm:
        return False, log
    start = prevIndex - base["index"]
    for i, entry in enumerate(entries):
        if start + i == len(own) or own[start + i]["term"] != entry["term"]:
            return True, {**log, "entries": own[: start + i] + entries[i:]}
    return True, log


def natural(name, value):
    if value < 0:
        raise ValueError(f"{name} must be a natural number, not {value}")
