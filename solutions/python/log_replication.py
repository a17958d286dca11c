"""Project 5: a leader copies its log to the other servers."""

from the_log import appendEntries, appendNewCommand, entriesFrom, lastIndex, termAt

maxEntries = 100


def others(node):
    servers = dict.fromkeys(node["voters"] + node["oldVoters"])  # like a set, but it keeps the order
    return [server for server in servers if server != node["id"]]


def lead(node):
    next = lastIndex(node["log"]) + 1
    node = {
        **node,
        "role": "leader",
        "leader": node["id"],
        "nextIndex": {server: next for server in others(node)},
        "matchIndex": {server: 0 for server in others(node)},
    }
    return node, [sendEntries(node, server) for server in others(node)]


def step(node, event):
    handle = handlers.get(event["type"])
    node, effects = handle(node, event) if handle else (node, [])
    return sendNewEntries(node, effects)


def propose(node, event):
    if node["role"] != "leader":
        return node, [{"type": "refused", "leader": node["leader"]}]

    log = appendNewCommand(node["log"], node["currentTerm"], event["command"])
    return {**node, "log": log}, [{"type": "accepted", "index": lastIndex(log), "term": node["currentTerm"]}]


def heartbeatTimeout(node, event):
    if node["role"] != "leader":
        return node, []
    return node, [sendEntries(node, server) for server in node["nextIndex"]]


def receiveEntries(node, message):
    """Figure 2, AppendEntries RPC: the receiver implementation."""
    if node["role"] == "leader":
        return node, []

    before = message["prevLogIndex"]
    entries = message["entries"]
    success, log = appendEntries(node["log"], before, message["prevLogTerm"], entries)

    # Do not report the log's last index, because entries after the new ones may come from another leader.
    match = before + len(entries) if success else 0
    answer = send(node, "AppendEntriesResponse", message["from"], success=success, matchIndex=match)
    return {**node, "leader": message["from"], "log": log}, [answer]


def receiveAnswer(node, message):
    server = message["from"]
    if node["role"] != "leader" or server not in node["matchIndex"]:
        return node, []

    next = node["nextIndex"][server]
    match = node["matchIndex"][server]
    if message["success"]:
        match = max(match, message["matchIndex"])
        next = max(next, match + 1)
    elif next > match + 1:  # otherwise, the refusal is stale
        next -= 1

    node = {
        **node,
        "nextIndex": {**node["nextIndex"], server: next},
        "matchIndex": {**node["matchIndex"], server: match},
    }

    # Retry immediately, unless `sendNewEntries` will do so.
    if message["success"] or next == match + 1:
        return node, []
    return node, [sendEntries(node, server)]


handlers = {
    "propose": propose,
    "heartbeatTimeout": heartbeatTimeout,
    "AppendEntries": receiveEntries,
    "AppendEntriesResponse": receiveAnswer,
}


def sendNewEntries(node, effects):
    """Sends new entries to followers that have all earlier ones. `nextIndex` moves past them, so they are sent once."""
    if node["role"] != "leader":
        return node, effects

    log = node["log"]
    for server, next in node["nextIndex"].items():
        hasAllEarlier = next == node["matchIndex"].get(server, 0) + 1
        isInLog = log["base"]["index"] < next <= lastIndex(log)
        if hasAllEarlier and isInLog:
            effects = effects + [sendEntries(node, server)]
            next = min(next + maxEntries, lastIndex(log) + 1)
            node = {**node, "nextIndex": {**node["nextIndex"], server: next}}

    return node, effects


def sendEntries(node, server):
    log = node["log"]
    next = node["nextIndex"][server]
    term = termAt(log, next - 1)
    if term is None:
        return {"type": "needSnapshot", "to": server}

    entries = entriesFrom(log, next, maxEntries)
    return send(
        node,
        "AppendEntries",
        server,
        prevLogIndex=next - 1,
        prevLogTerm=term,
        entries=entries,
        leaderCommit=node["commitIndex"],
    )


def send(node, type, to, **fields):
    message = {"type": type, "from": node["id"], "to": to, "term": node["currentTerm"], **fields}
    return {"type": "send", "message": message}
