package main

// Project 5: a leader copies its log to the other servers.

const maxEntries = 100 // per AppendEntries

// All servers except this one. See project 3, rule 5.
func others(node Node) []ServerID { panic(NotImplemented("others: 5, and project 3, rule 5")) }

// What does a new leader know about the other servers? What must it send them, and how soon?
func lead(node Node) (Node, []Effect) { panic(NotImplemented("lead: 5, rules 1 and 2")) }

// Project 5's step. Try one function per event type. When is a follower missing an entry that you have not sent yet?
func replicate(node Node, event Event) (Node, []Effect) {
	panic(NotImplemented("step: 5, rules 3 to 18"))
}
