#!/usr/bin/env python3
"""Every lab's load runs with 64 clients on slow nodes, and no correct node is blamed, even when it is overloaded.

By default, the C reference of each lab runs once. --parts runs it with the clients of every part, and --nodes runs the
other correct nodes too.
"""
import argparse
import json
import pathlib
import shutil
import sys
import tempfile

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1]))
from harness import dlab, tally
from lab import Lab
from live_rules import need_no_accusation, query
from soak import nodes_of

CLIENTS = 64
OVERLOAD = f"go 1s; slow all 1ms; load {CLIENTS}; go 300"
FAULTS = "; load 12; slow n2 10ms; go 400; kill n1; go 100; start n1; go 600; load off; slow off; go 1500"


def blames_no_correct_node(lab, command, options, script):
    with tempfile.TemporaryDirectory() as folder:
        run = pathlib.Path(folder) / "run.db"
        dlab("run", lab.id, *options, "--fabric", "sim", "--seed", 1, "--store", run, "--", *command, cwd=folder,
             typed=script.replace("; ", "\n") + "\n")
        need_no_accusation(run, script)
        assert query(run, "SELECT count(DISTINCT client) FROM ops")[0][0] >= CLIENTS


def check_lab(lab, options):
    reference, *others = [(language, source) for _, language, source, part in nodes_of(lab)
                          if not part and (language != "go" or shutil.which("go"))]
    runs = [(reference, [], OVERLOAD)]
    runs += [(reference, ["--test", test], OVERLOAD + FAULTS) for test in lab.first_tests() if options.parts]
    runs += [(node, [], OVERLOAD + FAULTS) for node in others if options.nodes]
    for node, words, script in runs:
        name = f"{lab.id}: {node[1].name} {' '.join(words)}"
        tally.attempt(name, blames_no_correct_node, lab, lab.build(*node)[0], words, script)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--parts", action="store_true")
    parser.add_argument("--nodes", action="store_true")
    parser.add_argument("labs", nargs="*")
    options = parser.parse_args()
    for row in json.loads(dlab("list", "--json").stdout)["labs"]:
        if row["kind"] != "sockets" and row["id"] in (options.labs or [row["id"]]):
            check_lab(Lab(row, "-O0"), options)
    tally.finish()


if __name__ == "__main__":
    main()
