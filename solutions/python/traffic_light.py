"""Project 2: a crossing, a model checker that visits all of its states, and the loop that runs the lights."""

import json
import queue
import socket
import threading

# In seconds.
green = {"EW": 30, "NS": 60}
shortestGreen = 15  # if a button has been pressed for the other direction
yellow = 5

initial = {"moving": "EW", "colour": "green", "seconds": 0, "asked": []}


def lights(state):
    return {"NS": "red", "EW": "red", state["moving"]: state["colour"]}


def step(state, event):
    state = dict(state)
    if event["type"] == "tick":
        state["seconds"] += 1
    elif lights(state)[event["direction"]] != "green":
        state["asked"] = sorted({*state["asked"], event["direction"]})

    moving = state["moving"]
    other = "NS" if moving == "EW" else "EW"
    greenTime = shortestGreen if other in state["asked"] else green[moving]

    if state["colour"] == "green" and state["seconds"] >= greenTime:
        return change({**state, "colour": "yellow", "seconds": 0}, [moving])
    if state["colour"] == "yellow" and state["seconds"] >= yellow:
        asked = [each for each in state["asked"] if each != other]
        return change({"moving": other, "colour": "green", "seconds": 0, "asked": asked}, [moving, other])

    return change(state, [])


def change(state, directions):
    """Sets the lights for `directions` in the given order, starting with the one that turns red."""
    shown = lights(state)
    return state, [{"type": "set", "direction": each, "colour": shown[each]} for each in directions]


def explore(machine):
    """Searches breadth-first, so that every state is first reached by a shortest path."""
    key = machine.get("key", lambda state: json.dumps(state, sort_keys=True))
    maxStates = machine.get("maxStates", float("inf"))
    parents = {}  # maps each state's key to the previous state and the event between them
    found = []  # the states that the next level will explore
    result = {"complete": True, "deadlocks": [], "violation": None}

    def path(id, state):
        events = []
        while parents[id]:
            id, event = parents[id]
            events.append(event)
        return {"events": events[::-1], "state": state}

    def visit(id, state, parent):
        """Returns whether the search should continue."""
        if id in parents:
            return True
        if len(parents) >= maxStates:
            result["complete"] = False
            return True

        parents[id] = parent
        found.append((id, state))

        broken = [name for name, holds in machine.get("invariants", {}).items() if not holds(state)]
        if broken:
            result.update(complete=False, violation={"invariant": broken[0], **path(id, state)})
        return not broken

    def search():
        nonlocal found
        if not visit(key(machine["initial"]), machine["initial"], None):
            return

        depth = 0
        while found:
            level = found
            found = []
            for id, state in level:
                isStuck = True
                for event in machine["events"](state):
                    after = machine["step"](state, event)["state"]
                    next = key(after)
                    isStuck = isStuck and next == id
                    if not visit(next, after, (id, event)):
                        return

                if isStuck:
                    result["deadlocks"].append(path(id, state))

            if "onProgress" in machine:
                machine["onProgress"]({"states": len(parents), "depth": depth})
            depth += 1

    search()
    return {"states": len(parents), **result}


events = queue.Queue()  # contains both ticks and button presses


def startController(options):
    buttons = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    buttons.bind(("127.0.0.1", options["port"]))
    lights = options["hardware"]["host"], options["hardware"]["port"]

    threading.Thread(target=listen, args=[buttons]).start()
    threading.Thread(target=run, args=[buttons, lights]).start()
    return buttons.getsockname()[1]


def tick():
    events.put({"type": "tick"})


def listen(buttons):
    presses = {f"{direction}-B".encode(): direction for direction in green}
    while True:
        try:
            direction = presses.get(buttons.recv(65536))
        except ConnectionResetError:
            continue  # on Windows: a datagram that we sent found no listener
        if direction:
            events.put({"type": "button", "direction": direction})


def run(socket, address):
    state, effects = change(initial, ["NS", "EW"])
    while True:
        for effect in effects:
            letter = effect["colour"][0].upper()
            socket.sendto(f"{effect['direction']}-{letter}".encode(), address)
        state, effects = step(state, events.get())
