#!/usr/bin/env python3
"""A seed gives the same run whether gcc or clang built dlab. usage: compilers.py [--other DLAB] [LAB...]

C leaves the order of a call's arguments open, and the two compilers differ in it. So this finds a lab that draws random
numbers in two arguments of one call.
"""
import argparse
import json
import os
import pathlib
import sys

sys.path[1:1] = [str(pathlib.Path(__file__).resolve().parents[1] / folder) for folder in ("", "labs")]
from harness import BUILD, DLAB, ROOT, dlab, run, tally
from lab import Lab

STORMS = 20


def build_with_clang():
    folder = BUILD / "clang"
    run("make", "-s", "-C", ROOT, f"-j{os.cpu_count()}", "CC=clang-22", "OPT=-O0", "HARDEN=-fPIE",
        f"BUILD={folder}", folder / "dlab")
    return folder / "dlab"


def traces(program, lab, command):
    """The hash of each run, by test and seed."""
    found = {}
    for test in lab.tests_of(None):
        seeds = STORMS if test == "storm" else 1
        report = run(program, "test", lab.id, "-t", test, "--fabric", "sim", "--seeds", seeds, "-j", 1,
                     "--json", "-", "--", *command, cwd=os.environ["HOME"])
        found.update({(test, one["seed"]): one["hash"] for one in json.loads(report.stdout)["tests"][0]["runs"]})
    return found


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--other", type=os.path.abspath, help="compare with this build instead")
    parser.add_argument("labs", nargs="*")
    options = parser.parse_args()
    other = options.other or build_with_clang()
    for row in json.loads(dlab("list --json").stdout)["labs"]:
        if row["id"] in (options.labs or [row["id"]]):
            lab = Lab(row, "-O1")
            command, _ = lab.build("c", ROOT / "solutions" / lab.id / "c")
            ours, theirs = (traces(program, lab, command) for program in (DLAB, other))
            differ = sorted({test for test, _ in dict(ours.items() ^ theirs.items())})
            tally.check(f"{lab.id}: {len(ours)} runs have the same traces", ours and not differ, " ".join(differ))
    tally.finish()


if __name__ == "__main__":
    main()
