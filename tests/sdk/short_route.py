#!/usr/bin/env python3
"""The references of raft and raft-kv in TypeScript, Java and Rust. Their designs differ, so they also test the graders.

Each language gets a sample of the tests. With DLAB_SOAK=1, it gets all of them.
usage: short_route.py [LANGUAGE...]
"""
import pathlib
import sys
import tempfile

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1]))
from harness import SOAK, dlab, tally
import workspace  # noqa: F401 (first, because it sets PATH)
from solutions import install_solution

SAMPLE = {"raft": ["elect-again", "log-backup", "persist-figure-8", "snap-install", "member-remove-leader", "garbage"],
          "raft-kv": ["map-garbage", "snap-sessions"]}


def check(work, lab):
    chosen = [] if SOAK else [word for test in SAMPLE[lab] for word in ("-t", test)]
    dlab("test", lab, "-j", "1", *chosen, cwd=work)


for language in sys.argv[1:] or ("typescript", "java", "rust"):
    with tempfile.TemporaryDirectory() as folder:
        dlab("new", folder, "--lang", language)
        install_solution(pathlib.Path(folder), "raft-kv", language)
        for lab in SAMPLE:
            tally.attempt(f"{lab} in {language}", check, folder, lab)
tally.finish()
