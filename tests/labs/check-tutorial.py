#!/usr/bin/env python3
"""Proves that a tutorial shows what really happens: runs each `$ dlab ...` of its fenced blocks and looks for the lines below it.

Lines must come in that order. Whatever is left out between them must be marked with "...".
Spaces and line breaks do not count.

usage: check-tutorial.py FILE...      ends with a line `N passed, N failed`
"""
import os
import pathlib
import re
import subprocess
import sys
import tempfile

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1]))
from harness import BUILD, ROOT, tally


def blocks(text):
    """(command, the pieces of output that are shown) of each fenced block."""
    for block in re.findall(r"^```\n\$ (.*?)^```$", text, re.M | re.S):
        command, _, shown = block.replace("\\\n", "").partition("\n")
        yield command, [piece.strip() for piece in shown.split("...") if piece.strip()]


def missing(pieces, output):
    """The first piece that does not come in its turn; None when all do."""
    output, at = "".join(output.split()), 0
    for piece in pieces:
        text = "".join(piece.split())
        found = output.find(text, at)
        if found < 0:
            return piece
        at = found + len(text)
    return None


def workspace(folder):
    for name in ("tests", "solutions", "core"):
        (folder / name).symlink_to(ROOT / name)
    return {**os.environ, "PATH": f"{BUILD}:{os.environ['PATH']}", "COLUMNS": "200", "NO_COLOR": "1"}


def check(path):
    with tempfile.TemporaryDirectory() as folder:
        environment = workspace(pathlib.Path(folder))
        for command, pieces in blocks(path.read_text()):
            done = subprocess.run(command, shell=True, cwd=folder, env=environment, text=True, check=False,
                                  stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
            lost = missing(pieces, done.stdout)
            tally.check(f"{path.name}: {command}", lost is None,
                        f"not in its output, or not in this place: {lost}\n{done.stdout[-3000:]}")


if __name__ == "__main__":
    for name in sys.argv[1:]:
        check(pathlib.Path(name))
    tally.finish()
