"""Provided. Runs project 10's server, which the workshop can stop and pause through standard input."""

import ctypes
import os
import runpy
import sys
import threading


def launch(file):
    threading.Thread(target=readCommands, daemon=True).start()
    runpy.run_path(os.path.join(os.path.dirname(__file__), file), run_name="__main__")


def readCommands():
    for line in open(0, encoding="utf-8", closefd=False):
        command, _, file = line.rstrip("\n").partition(" ")
        if command == "quit":
            os._exit(0)
        if command == "freeze":
            freezeWhileExists(file)


def freezeWhileExists(file):
    """Stops all other threads by holding the global interpreter lock, which calls through PyDLL do not release."""
    if os.name == "nt":
        system = ctypes.PyDLL("kernel32")
        exists = lambda: system.GetFileAttributesW(file) != -1
        rest = lambda: system.Sleep(10)
    else:
        system = ctypes.PyDLL(None)
        exists = lambda: system.access(os.fsencode(file), os.F_OK) == 0
        rest = lambda: system.usleep(10_000)

    usual = sys.getswitchinterval()
    sys.setswitchinterval(1000)
    while exists():
        rest()
    sys.setswitchinterval(usual)
