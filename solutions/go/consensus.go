package main

import "sort"

// Project 6: committing entries and replying to clients.

// isQuorum reports whether the servers that agree form a majority of each voter list.
func isQuorum(node Node, agrees func(ServerID) bool) bool {
	for _, servers := range [][]ServerID{node.Voters, node.OldVoters} {
		count := 0
		for _, server := range servers {
			if agrees(server) {
				count++
			}
		}

		if len(servers) > 0 && 2*count <= len(servers) {
			return false
		}
	}

	return true
}

func commit(node Node, event Event) (Node, []Effect) {
	node, effects := replicate(node, event)

	if event.Type == "AppendEntries" && node.Role != "leader" {
		followCommit(&node, event)
	}
	advanceCommitIndex(&node)

	for node.LastApplied < node.CommitIndex {
		node.LastApplied++
		entry := node.Log.Entries[node.LastApplied-node.Log.Base.Index-1]
		effects = append(effects, Effect{"type": "apply", "index": node.LastApplied, "entry": entry})
	}

	return node, effects
}

// followCommit implements step 5 of Figure 2's AppendEntries RPC.
func followCommit(node *Node, message Event) {
	ownTerm := termAt(node.Log, message.PrevLogIndex)
	if ownTerm == nil || *ownTerm != message.PrevLogTerm {
		return
	}

	// A matching message proves that the two logs are identical up to here (section 5.3).
	last := message.PrevLogIndex + len(message.Entries)
	if committed := min(message.LeaderCommit, last); committed > node.CommitIndex {
		node.CommitIndex = committed
	}
}

// advanceCommitIndex implements the last of Figure 2's rules for leaders.
func advanceCommitIndex(node *Node) {
	if node.Role != "leader" {
		return
	}

	for index := lastIndex(node.Log); index > node.CommitIndex; index-- {
		if *termAt(node.Log, index) != node.CurrentTerm {
			return // it can still be overwritten, even if a majority has it (Figure 8)
		}

		hasEntry := func(server ServerID) bool { return server == node.ID || node.MatchIndex[server] >= index }
		if isQuorum(*node, hasEntry) {
			node.CommitIndex = index
		}
	}
}

// Waiting is a proposal that was accepted at this index and term, and has no answer yet.
type Waiting struct {
	Index    int  `json:"index"`
	Term     int  `json:"term"`
	Proposal JSON `json:"proposal"`
}

type Service struct {
	Machine JSON      `json:"machine"`
	Waiting []Waiting `json:"waiting"`
}

func startService(machine Machine) Service {
	return Service{machine.Initial, []Waiting{}}
}

func serve(machine Machine, service Service, effects []Event, proposal JSON) (Service, []Effect) {
	answers := []Effect{}
	for _, effect := range effects {

		if proposal == nil && (effect.Type == "accepted" || effect.Type == "refused") {
			panic("the proposal is missing")
		}

		switch effect.Type {
		case "accepted":
			service.Waiting = append(service.Waiting, Waiting{effect.Index, effect.Term, proposal})
		case "refused":
			answers = append(answers, Effect{"type": "refused", "proposal": proposal, "leader": effect.Leader})
		case "apply":
			var result JSON
			if string(effect.Entry.Command) != "null" {
				service.Machine, result = machine.apply(service.Machine, effect.Entry.Command)
			}
			answers = append(answers, settle(&service, effect.Index, effect.Entry.Term, result)...)
		}
	}

	return service, answers
}

// settle answers the proposals whose outcome is known now that an entry with the given index and term has been applied.
func settle(service *Service, index, term int, result JSON) (answers []Effect) {
	before := service.Waiting
	service.Waiting = []Waiting{}
	sort.SliceStable(before, func(i, j int) bool { return before[i].Index < before[j].Index })

	for _, each := range before {
		isReplaced := each.Index == index && each.Term != term
		cannotFollow := each.Index > index && each.Term < term // terms in a log never decrease

		switch {
		case each.Index == index && each.Term == term && result != nil:
			answers = append(answers, Effect{"type": "applied", "proposal": each.Proposal, "result": result})
		case isReplaced || cannotFollow:
			answers = append(answers, Effect{"type": "overwritten", "proposal": each.Proposal})
		default:
			service.Waiting = append(service.Waiting, each)
		}
	}

	return answers
}
