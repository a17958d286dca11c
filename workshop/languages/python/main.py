"""Provided. Dispatches calls to the functions in this folder.

docs/reference/language-protocol.md describes the lines it reads and writes.
"""

import gc
import json
import os
import sys
import threading
import time
import traceback

if len(sys.argv) > 1:  # project 10: main.py the_system.py --cluster …
    from launch import launch

    del sys.argv[0]
    sys.exit(launch(sys.argv[0]))

answers = open(1, "wb")
sys.stdout = sys.stderr  # keeps your own output out of the replies
sys.stderr.reconfigure(line_buffering=True, write_through=False, newline="\n")  # one write per printed line

encode = json.JSONEncoder(check_circular=False, separators=(",", ":")).encode
names = {"NotImplementedError": "NotImplemented"}
writing = threading.Lock()
running = None  # the line that is being worked on


def read():
    global running
    running = None
    running = sys.stdin.buffer.readline()
    if not running:
        os._exit(0)  # even if other threads are running

    return json.loads(running, object_hook=Data if b'"$held"' in running else None)


def write(**message):
    line = encode(message).encode() + b"\n"
    with writing:
        try:
            answers.write(line)
            answers.flush()
        except OSError:
            os._exit(0)  # nobody is listening any more


def watch():
    """Reports the stack of a slow call. The workshop decides whether it has taken too long."""
    while True:
        before = running
        time.sleep(0.2)
        if running is not None and running is before:
            frame = sys._current_frames()[threading.main_thread().ident]
            write(busy="".join(reversed(traceback.format_stack(frame))))


class Data(dict):
    """A JSON object. It is callable if it represents a function on the TypeScript side."""

    def __call__(self, *args):
        write(ask=self, args=args)
        return read()["value"]


def answer(id, call, args):
    file, name = call.split(".")
    try:
        function = getattr(__import__(file), name)
        results = function(*args) if callable(function) else function
        write(id=id, results=results if isinstance(results, tuple) else [results])
    except BaseException as error:
        name = type(error).__name__
        stack = "\n".join(reversed(traceback.format_exc().split("\n")))
        write(id=id, error={"name": names.get(name, name), "message": str(error), "stack": stack})


gc.set_threshold(100_000)  # collect rarely: parsed JSON has no cycles
threading.Thread(target=watch, daemon=True).start()
while True:
    answer(**read())
