"""Project 1: a server that Redis clients can talk to."""

# Start a thread that serves clients, and return its port. Which state belongs to the whole server, and which to each
# connection?
def startServer(options): raise NotImplementedError("startServer: 1, rules 28 to 34 and 40 to 42")
