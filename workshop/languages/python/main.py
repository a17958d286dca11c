"""Given. Dispatches calls to the functions in this folder. docs/languages.md describes the lines it reads and writes."""

import gc
import json
import math
import os
import signal
import sys
import traceback

answers, sys.stdout = open(1, "w"), sys.stderr  # keeps your own output out of the replies
sys.stderr.reconfigure(line_buffering=True, write_through=False)  # one write per printed line
encode = json.JSONEncoder(check_circular=False, separators=(",", ":")).encode
names = {"ValueError": "RangeError", "NotImplementedError": "NotImplemented"}
ticks = {signal.SIGPROF: 5, signal.SIGALRM: 1}  # for CPU time and for elapsed time
used = -math.inf


def tick(kind, _):
    """Detects an infinite loop by its CPU time, so that machine load does not matter."""
    global used
    used += ticks[kind]
    if used > 10:
        raise TimeoutError("it took too long: an infinite loop?")


def read():
    global used
    line = sys.stdin.buffer.readline() or os._exit(0)  # even if other threads are running
    message = json.loads(line, object_hook=Data if b'"$held"' in line else None)
    used = 0
    return message


def write(**message):
    global used
    used = -math.inf  # only your code is timed, and the next call may not arrive for hours
    print(encode(message), file=answers, flush=True)  # without a buffer, a signal would cut off long lines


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
for kind, timer in (signal.SIGPROF, signal.ITIMER_PROF), (signal.SIGALRM, signal.ITIMER_REAL):
    signal.signal(kind, tick)
    signal.setitimer(timer, 0.5, 0.5)
while True:
    answer(**read())
