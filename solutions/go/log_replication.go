package main

import "sort"

// Project 5: a leader copies its log to the other servers.

const maxEntries = 100

func others(node Node) (servers []ServerID) {
	for _, server := range append(node.Voters[:len(node.Voters):len(node.Voters)], node.OldVoters...) {
		if server != node.ID && !contains(servers, server) {
			servers = append(servers, server)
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
	node.Role, node.Leader = "leader", node.ID
	node.NextIndex, node.MatchIndex = map[ServerID]int{}, map[ServerID]int{}
	var effects []Effect
	for _, server := range others(node) {
		node.NextIndex[server], node.MatchIndex[server] = lastIndex(node.Log)+1, 0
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
			node.Log, node.Leader = log, event.From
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
	server, next := event.From, node.NextIndex[event.From]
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

// sendNewEntries sends new entries to each follower known to have all earlier ones. NextIndex moves past them, so they are sent once.
func sendNewEntries(node Node) (effects []Effect) {
	if node.Role != "leader" {
		return nil
	}
	last := lastIndex(node.Log)
	for _, server := range followers(node) {
		next := node.NextIndex[server]
		if next == node.MatchIndex[server]+1 && next > node.Log.Base.Index && next <= last {
			effects = append(effects, sendEntries(node, server))
			node.NextIndex[server] = min(next+maxEntries, last+1)
		}
	}
	return effects
}

// followers lists the servers that this leader sends its log to. They are sorted because Go's map iteration order is random.
func followers(node Node) (servers []ServerID) {
	for server := range node.NextIndex {
		servers = append(servers, server)
	}
	sort.Slice(servers, func(i, j int) bool { return servers[i] < servers[j] })
	return servers
}

func sendEntries(node Node, server ServerID) Effect {
	before, max := node.NextIndex[server]-1, maxEntries
	term := termAt(node.Log, before)
	if term == nil {
		return Effect{"type": "needSnapshot", "to": server}
	}
	entries := entriesFrom(node.Log, before+1, &max)
	return send(node, "AppendEntries", server, Effect{"prevLogIndex": before, "prevLogTerm": term, "entries": entries, "leaderCommit": node.CommitIndex})
}

func send(node Node, kind string, to ServerID, message Effect) Effect {
	message["type"], message["from"], message["to"], message["term"] = kind, node.ID, to, node.CurrentTerm
	return Effect{"type": "send", "message": message}
}

func min(a, b int) int {
	if a < b {
		return a
	}
	return b
}
