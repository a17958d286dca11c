"""Project 1: a server that Redis clients can talk to."""

# Start a thread that serves clients, and return its port. What does the server need only once, and what does it need per connection?
def startServer(options): raise NotImplementedError("startServer: 1, rules 28 to 34 and 41")
