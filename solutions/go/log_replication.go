package main

import "sort"

// Project 5: a leader copies its log to the other servers.

const maxEntries = 100

// others lists the servers of both voter lists, except this one.
func others(node Node) (servers []ServerID) {
	for _, voters := range [][]ServerID{node.Voters, node.OldVoters} {
		for _, server := range voters {
			if server != node.ID && !contains(servers, server) {
				servers = append(servers, server)
			}
		}
	}
	return servers
}

func contains(servers []ServerID, server ServerID) bool {
	for _, each := range servers {
		if each == server {
			return true
		}
	}
	return false
}

func lead(node Node) (Node, []Effect) {
	node.Role = "leader"
	node.Leader = node.ID
	node.NextIndex = map[ServerID]int{}
	node.MatchIndex = map[ServerID]int{}

	var effects []Effect
	for _, server := range others(node) {
		node.NextIndex[server] = lastIndex(node.Log) + 1
		node.MatchIndex[server] = 0
		effects = append(effects, sendEntries(node, server))
	}

	return node, effects
}

func replicate(node Node, event Event) (Node, []Effect) {
	var effects []Effect
	switch event.Type {
	case "propose":
		if node.Role != "leader" {
			return node, []Effect{{"type": "refused", "leader": node.Leader}}
		}
		node.Log = appendNewCommand(node.Log, node.CurrentTerm, event.Command)
		effects = []Effect{{"type": "accepted", "index": lastIndex(node.Log), "term": node.CurrentTerm}}
	case "heartbeatTimeout":
		if node.Role == "leader" {
			for _, server := range followers(node) {
				effects = append(effects, sendEntries(node, server))
			}
		}
	case "AppendEntries":
		if node.Role != "leader" {
			success, log := appendEntries(node.Log, event.PrevLogIndex, event.PrevLogTerm, event.Entries)
			node.Log = log
			node.Leader = event.From

			match := 0
			if success {
				// Do not report the log's last index, because entries after the new ones may come from another leader.
				match = event.PrevLogIndex + len(event.Entries)
			}
			effects = []Effect{send(node, "AppendEntriesResponse", event.From, Effect{"success": success, "matchIndex": match})}
		}
	case "AppendEntriesResponse":
		if match, known := node.MatchIndex[event.From]; known && node.Role == "leader" {
			effects = receiveAnswer(node, event, match)
		}
	}

	return node, append(effects, sendNewEntries(node)...)
}

func receiveAnswer(node Node, event Event, match int) []Effect {
	server := event.From
	next := node.NextIndex[server]

	if event.Success {
		if event.MatchIndex > match {
			node.MatchIndex[server] = event.MatchIndex
		}
		if next <= event.MatchIndex {
			node.NextIndex[server] = event.MatchIndex + 1
		}
	} else if next > match+1 { // otherwise, the refusal is stale
		node.NextIndex[server] = next - 1
		if next-1 > match+1 { // otherwise, sendNewEntries retries
			return []Effect{sendEntries(node, server)}
		}
	}

	return nil
}

// sendNewEntries sends new entries to each follower known to have all earlier ones. NextIndex moves past them, so they
// are sent once.
func sendNewEntries(node Node) (effects []Effect) {
	if node.Role != "leader" {
		return nil
	}

	last := lastIndex(node.Log)
	for _, server := range followers(node) {
		next := node.NextIndex[server]
		hasAllEarlier := next == node.MatchIndex[server]+1
		isInLog := next > node.Log.Base.Index && next <= last
		if hasAllEarlier && isInLog {
			effects = append(effects, sendEntries(node, server))
			node.NextIndex[server] = min(next+maxEntries, last+1)
		}
	}

	return effects
}

// followers lists the servers that this leader sends its log to. They are sorted because Go's map iteration order is
// random.
func followers(node Node) (servers []ServerID) {
	for server := range node.NextIndex {
		servers = append(servers, server)
	}
	sort.Slice(servers, func(i, j int) bool { return servers[i] < servers[j] })
	return servers
}

func sendEntries(node Node, server ServerID) Effect {
	prevLogIndex := node.NextIndex[server] - 1
	prevLogTerm := termAt(node.Log, prevLogIndex)
	if prevLogTerm == nil {
		return Effect{"type": "needSnapshot", "to": server}
	}

	limit := maxEntries
	return send(node, "AppendEntries", server, Effect{
		"prevLogIndex": prevLogIndex,
		"prevLogTerm":  prevLogTerm,
		"entries":      entriesFrom(node.Log, prevLogIndex+1, &limit),
		"leaderCommit": node.CommitIndex,
	})
}

func send(node Node, kind string, to ServerID, message Effect) Effect {
	message["type"] = kind
	message["from"] = node.ID
	message["to"] = to
	message["term"] = node.CurrentTerm
	return Effect{"type": "send", "message": message}
}

func min(a, b int) int {
	if a < b {
		return a
	}
	return b
}
