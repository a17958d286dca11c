package main

// Project 7: terms, votes, and electing a new leader when the old one crashes.

func campaign(node Node) (Node, []Effect) {
	node.CurrentTerm++
	node.Role = "candidate"
	node.VotedFor = node.ID
	node.Leader = ""
	node.VotesGranted = []ServerID{node.ID}

	effects := []Effect{{"type": "resetElectionTimer"}}
	for _, server := range others(node) {
		last := Effect{"lastLogIndex": lastIndex(node.Log), "lastLogTerm": lastTerm(node.Log)}
		effects = append(effects, send(node, "RequestVote", server, last))
	}

	return node, effects
}

func step(node Node, event Event) (Node, []Effect) {
	isMessage := event.From != ""
	if isMessage && event.Term > node.CurrentTerm {
		// Figure 2, the second rule for all servers.
		node.CurrentTerm = event.Term
		node.Role = "follower"
		node.VotedFor = ""
		node.Leader = ""
		node.VotesGranted = []ServerID{}
	}

	if isMessage && event.Term < node.CurrentTerm {
		return node, refuse(node, event)
	}

	node, before := elect(node, event)
	node, after := commit(node, event)
	return node, append(before, after...)
}

// elect handles what an event means for elections. A message's term is the server's own by now.
func elect(node Node, event Event) (Node, []Effect) {
	var effects []Effect
	switch {
	case event.Type == "electionTimeout" && node.Role != "leader":
		node, effects = campaign(node)
	case event.Type == "AppendEntries" && node.Role != "leader":
		node.Role = "follower"
		effects = []Effect{{"type": "resetElectionTimer"}}
	case event.Type == "RequestVote":
		granted := (node.VotedFor == "" || node.VotedFor == event.From) && isUpToDate(node.Log, event)
		effects = []Effect{send(node, "RequestVoteResponse", event.From, Effect{"voteGranted": granted})}
		if granted {
			node.VotedFor = event.From
			effects = append(effects, Effect{"type": "resetElectionTimer"})
		}
	case event.Type == "RequestVoteResponse" && event.VoteGranted && !contains(node.VotesGranted, event.From):
		if node.Role == "candidate" {
			node.VotesGranted = append(node.VotesGranted, event.From)
		}
	}

	hasVoted := func(server ServerID) bool { return contains(node.VotesGranted, server) }
	if node.Role == "candidate" && isQuorum(node, hasVoted) {
		leader, heartbeats := lead(node)
		return leader, append(effects, heartbeats...)
	}

	return node, effects
}

// isUpToDate implements the election restriction (section 5.4.1): the log that ends with the higher term wins; on a
// tie, the longer log wins.
func isUpToDate(log Log, request Event) bool {
	if request.LastLogTerm != lastTerm(log) {
		return request.LastLogTerm > lastTerm(log)
	}
	return request.LastLogIndex >= lastIndex(log)
}

// refuse tells a server in an older term about the newer one.
func refuse(node Node, event Event) []Effect {
	switch event.Type {
	case "AppendEntries":
		return []Effect{send(node, "AppendEntriesResponse", event.From, Effect{"success": false, "matchIndex": 0})}
	case "RequestVote":
		return []Effect{send(node, "RequestVoteResponse", event.From, Effect{"voteGranted": false})}
	}
	return nil
}
