// Package labrpc takes the place of the course's network.
package labrpc

type ClientEnd struct {
	Send func(method string, args, reply any) bool
}

// Call blocks until the reply has arrived, or returns false.
func (end *ClientEnd) Call(method string, args, reply any) bool {
	return end.Send(method, args, reply)
}
