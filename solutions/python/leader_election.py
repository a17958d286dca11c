"""Project 7: terms, votes, and electing a new leader when the old one crashes."""

from consensus import isQuorum, step as commit
from log_replication import lead, others, send
from the_log import lastIndex, lastTerm

resetElectionTimer = {"type": "resetElectionTimer"}


def campaign(node):
    node = {
        **node,
        "currentTerm": node["currentTerm"] + 1,
        "votedFor": node["id"],
        "role": "candidate",
        "leader": None,
        "votesGranted": [node["id"]],
    }

    last = {"lastLogIndex": lastIndex(node["log"]), "lastLogTerm": lastTerm(node["log"])}
    return node, [resetElectionTimer] + [send(node, "RequestVote", server, **last) for server in others(node)]


def step(node, event):
    if event.get("term", 0) > node["currentTerm"]:
        # Figure 2, the second rule for all servers.
        node = {
            **node,
            "currentTerm": event["term"],
            "role": "follower",
            "votedFor": None,
            "leader": None,
            "votesGranted": [],
        }

    if event.get("term", node["currentTerm"]) < node["currentTerm"]:
        return node, refuse(node, event)

    node, before = elect(node, event)
    node, effects = commit(node, event)
    return node, before + effects


def elect(node, event):
    """Handles what an event means for elections. A message's term is the server's own by now."""
    type = event["type"]
    if type == "electionTimeout" and node["role"] != "leader":
        node, effects = campaign(node)
    elif type == "AppendEntries" and node["role"] != "leader":
        node = {**node, "role": "follower"}
        effects = [resetElectionTimer]
    elif type == "RequestVote":
        node, effects = vote(node, event)
    elif type == "RequestVoteResponse" and node["role"] == "candidate" and event["voteGranted"]:
        if event["from"] not in node["votesGranted"]:
            node = {**node, "votesGranted": node["votesGranted"] + [event["from"]]}
        effects = []
    else:
        return node, []

    if node["role"] == "candidate" and isQuorum(node, lambda server: server in node["votesGranted"]):
        node, heartbeats = lead(node)
        effects = effects + heartbeats

    return node, effects


def vote(node, request):
    # The election restriction (section 5.4.1): compare the last terms, and on a tie the lengths.
    log = node["log"]
    isUpToDate = (request["lastLogTerm"], request["lastLogIndex"]) >= (lastTerm(log), lastIndex(log))
    if not isUpToDate or node["votedFor"] not in (None, request["from"]):
        return node, [send(node, "RequestVoteResponse", request["from"], voteGranted=False)]

    answer = send(node, "RequestVoteResponse", request["from"], voteGranted=True)
    return {**node, "votedFor": request["from"]}, [answer, resetElectionTimer]


def refuse(node, event):
    """Tells a server in an older term about the newer one."""
    if event["type"] == "AppendEntries":
        return [send(node, "AppendEntriesResponse", event["from"], success=False, matchIndex=0)]
    if event["type"] == "RequestVote":
        return [send(node, "RequestVoteResponse", event["from"], voteGranted=False)]
    return []
