"""Project 10: one cluster server, as a standalone program.

It takes --cluster FILE --id ID --data FOLDER, and --new on the first start.
"""

# What are the inputs, and which code may modify the node? What must be on disk before a message is sent?
raise SystemExit("the_system.py is not written yet: see the README of project 10")
