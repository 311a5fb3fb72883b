#!/usr/bin/env python3
"""Checks that the record of a real-time run is true to what happened. usage: trace_truth.py FOLDER..."""
import contextlib
import itertools
import json
import math
import re
import sqlite3
import sys
from pathlib import Path


def cuts_after(fault, cuts, lanes):
    """The directed links that are cut after a fault, given as the trace words it."""
    def named(word):
        groups = {"*": lanes, "nodes": [lane for lane in lanes if re.fullmatch(r"n\d+", lane)]}
        return [lane for name in word.split(",") for lane in groups.get(name, [name])]

    verb, *words = fault.split()
    if verb not in ("cut", "uncut"):
        return set() if verb == "heal" else cuts
    senders, _, receivers = words
    links = {(a, b) for a, b in itertools.product(named(senders), named(receivers)) if a != b}
    return cuts | links if verb == "cut" else cuts - links


def leaks(events, lanes):
    """Messages whose link was cut from their sending to their receipt. The faults of one instant are one change."""
    cuts, doomed = set(), {}
    for (_, is_change), group in itertools.groupby(events, lambda event: (event[1], event[2] == "fault")):
        for seq, _, kind, src, dst, msg, text in group:
            if is_change:
                cuts = cuts_after(text, cuts, lanes)
            elif kind == "send" and (src, dst) in cuts:
                doomed[msg] = src, dst
            elif kind == "recv" and msg in doomed:
                yield f"event {seq} crossed the cut link {src} > {dst}"
        if is_change:
            doomed = {msg: link for msg, link in doomed.items() if link in cuts}


def unmeasured(measures):
    """What a fabric cannot measure is -1, and the largest of such sizes becomes 0."""
    for measure in measures:
        value = measure["value"]
        if not math.isfinite(value) or value < 0 or (value == 0 and "data folder" in measure["what"]):
            yield f"{measure['what']} is shown as {value}"


def untruths(path):
    with contextlib.closing(sqlite3.connect(f"{Path(path).resolve().as_uri()}?mode=ro", uri=True)) as db:
        meta = dict(db.execute("SELECT key, value FROM meta WHERE key IN ('fabric', 'measures')"))
        if meta.get("fabric") == "sim":
            return []
        lanes = [name for name, in db.execute("SELECT name FROM lanes") if not re.fullmatch(r"c\d+", name)]
        events = db.execute("SELECT seq, ms, kind, src, dst, msg, CASE kind WHEN 'fault' THEN CAST(text AS TEXT) END "
                            "FROM readable WHERE kind IN ('fault', 'send', 'recv') ORDER BY seq")
        found = [*leaks(events, lanes), *unmeasured(json.loads(meta.get("measures", "[]")))]
    return [f"{Path(path).name}: {text}" for text in found]


def untruths_below(folder):
    """Of every finished run in the folder's workspaces."""
    runs = [path for path in Path(folder).rglob("runs/*.db") if not re.search(r"\.part\d+\.db$", path.name)]
    return [text for path in runs for text in untruths(path)]


if __name__ == "__main__":
    sys.exit("\n".join(text for folder in sys.argv[1:] for text in untruths_below(folder)) or 0)
