#!/usr/bin/env python3
"""Checks that a node which follows a lesson's steps passes, part by part, and that it needs each part.

A walk is one patch for each part, solutions/LAB/walk/N-PART.patch, starting from the Python starter. Each main-path lab
has one. The node after a part must pass that part's tests and, with DLAB_SOAK=1 or --seeds, those of all earlier parts.
Tests without a part of the lesson count as the last part's. The node before a part must fail one of its tests with
seed 1 and, with DLAB_SOAK=1 or --seeds, with most seeds. The electives' walks are in tests/walks. They are not written
for learners, and run only when they are named.

To change a walk, --unpack it into one file for each part, edit those, and --pack them again:

    walks.py --from DIR --unpack LAB       writes DIR/LAB/N-PART.py
    walks.py --from DIR LAB                tests those files
    walks.py --from DIR --pack LAB         writes the patches
"""
import argparse
import difflib
import json
import os
import re
import shutil
import sys
import tempfile
from pathlib import Path

sys.path.insert(1, str(Path(__file__).resolve().parents[1]))
from harness import tally
from job import Job
from lab import DLAB, ROOT, Lab

SOAK_SEEDS, QUICK_STORMS, SCREEN_STORMS = 10, 3, 50
# The parts that the node before them may pass, and why.
NO_NEW_CODE = {
    ("echo", "line"): "it rebuilds what the SDK does, and a test cannot tell which of the two reads the lines",
    ("unique-ids", "clock"): "it shows why a clock cannot replace the saved number of part 2",
    ("quorum", "cut"): "it measures availability; a node may stay silent instead of replying with an error",
    ("pbft", "traitor"): "it attacks the checks of the earlier parts, and adds no mechanism",
    ("three-phase-commit", "partition"): "it shows a failure that the protocol cannot prevent",
    ("generals", "bound"): "it shows a failure that no protocol can prevent",
}


def folder_of(lab):
    return ROOT / "tests/walks" / lab.id if lab.is_elective else ROOT / "solutions" / lab.id / "walk"


def patches_of(lab):
    return sorted(folder_of(lab).glob("*.patch"))


def side(hunk, sign):
    return [line[1:] for line in hunk.splitlines(True) if line[0] in (" ", sign)]


def hunks(patch):
    pieces = re.split(r"^@@ -(\d+).*\n", patch.read_text(), flags=re.M)
    return list(zip(map(int, pieces[1::2]), pieces[2::2]))


def base_of(patches):
    """The first patch has the whole starter as its context, so a walk can be unpacked after the starter has changed."""
    return side(hunks(patches[0])[0][1], "-")


def unpack(patches):
    """{"N-PART": the node's source}"""
    nodes, lines = {}, base_of(patches) if patches else []
    for patch in patches:
        for first, hunk in reversed(hunks(patch)):
            old = slice(first - 1, first - 1 + len(side(hunk, "-")))
            if lines[old] != side(hunk, "-"):
                sys.exit(f"{patch}: the hunk at line {first} does not apply")
            lines[old] = side(hunk, "+")
        nodes[patch.stem] = "".join(lines)
    return nodes


def pack(lab, nodes, starter):
    folder, name = folder_of(lab), f"{lab.id}/{starter.name}"
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    before = starter.read_text().splitlines(True)
    context = len(before)
    for step, source in nodes.items():
        after = (source.rstrip("\n") + "\n").splitlines(True)
        change = difflib.unified_diff(before, after, f"a/{name}", f"b/{name}", n=context)
        (folder / f"{step}.patch").write_text("".join(change))
        before, context = after, 3


def play(lab, program, tests, seeds):
    """The output of a failure, or None."""
    for is_storm in (False, True):
        chosen = [word for test in tests if test.endswith("storm") == is_storm for word in ("-t", test)]
        count = seeds or (QUICK_STORMS if is_storm else 1)
        if chosen:
            job = lab.grade("walk", ["python3", program], *chosen, "--seeds", str(count), "--brief",
                            cwd=program.parents[1])
            if job.status:
                return job.text[-3000:]
    return None


def failing_seeds(lab, program, tests, seeds):
    """The seeds with which the node fails one of the tests. For a randomized test, each stands for a block of runs."""
    environment = {**os.environ, "DLAB_RERUN": "0", "DLAB_CONFIRM": "0"}

    def fails(test, seed):
        runs = SCREEN_STORMS if test.endswith("storm") else 1
        job = lab.grade("walk", ["python3", program], "-t", test, "--seed", str((seed - 1) * runs + 1),
                        "--seeds", str(runs), "-x", cwd=program.parents[1], env=environment)
        return any(run["verdict"] == "failed" for run in job.runs)

    tests = sorted(tests, key=lambda test: test.endswith("storm"))
    for seed in range(1, seeds + 1):
        if failed := next((test for test in tests if fails(test, seed)), None):
            tests.sort(key=lambda test: test != failed)  # it will probably fail with the next seed too
            yield seed


def check_needs(lab, nodes, program, options):
    """Runs the node before each part, first the starter, on that part's tests."""
    seeds = options.seeds or 1
    for number, (step, source) in enumerate(zip(nodes, ["".join(base_of(patches_of(lab))), *nodes.values()]), 1):
        part = step.split("-", 1)[1]
        if options.test or (options.part and number not in options.part) or (lab.id, part) in NO_NEW_CODE:
            continue
        program.write_text(source)
        tests = [test["id"] for test in lab.tests if test["part"] == part]
        failed = list(failing_seeds(lab, program, tests, seeds))
        is_needed = 1 in failed and len(failed) > seeds / 2
        yield (f"the node before part {step} fails it with {len(failed)} of {seeds} seeds",
               None if is_needed else f"it must fail with seed 1 and most others, but fails with {failed}")


def check_parts(lab, nodes, program, options):
    tests = []
    for number, (step, source) in enumerate(nodes.items(), 1):
        parts = [step.split("-", 1)[1]] + ([None, "storm"] if number == len(nodes) else [])
        tests = (tests if options.seeds else []) + [test["id"] for test in lab.tests if test["part"] in parts]
        chosen = [test for test in tests if not options.test or test in options.test]
        if chosen and (not options.part or number in options.part):
            program.write_text(source)
            yield f"part {step} passes {len(chosen)} tests", play(lab, program, chosen, options.seeds)


def check(lab, nodes, program, options):
    """Yields (what, problem or None)."""
    parts = [part["id"] for part in lab.parts if part["id"] != "storm"]
    steps = [f"{number}-{part}" for number, part in enumerate(parts, 1)]
    if list(nodes)[:len(steps)] != steps:
        yield "the walk has every part", f"expected {steps}, found {list(nodes)}"
        return
    if options.pack:
        pack(lab, nodes, program)
    if options.pack or not options.folder:
        is_current = "".join(base_of(patches_of(lab))) == program.read_text()
        yield "the walk begins with the starter", None if is_current else "unpack it, edit it and pack it again"
        program.write_text(list(nodes.values())[-1])
        if shutil.which("flake8"):
            job = Job(["flake8", "--config", ROOT / ".flake8", "--extend-ignore=E401,E402", program])
            yield "the finished node passes the linter", job.text if job.status else None
        else:
            tally.skip(f"{lab.id}: the linter", "flake8 is not installed")
    if not options.pack:
        yield from check_needs(lab, nodes, program, options)
        yield from check_parts(lab, nodes, program, options)


def read_options():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--from", dest="folder", type=Path, help="a folder of unpacked walks")
    parser.add_argument("--pack", action="store_true")
    parser.add_argument("--unpack", action="store_true")
    parser.add_argument("--seeds", type=int, default=SOAK_SEEDS if os.environ.get("DLAB_SOAK") else 0)
    parser.add_argument("--part", type=int, action="append", help="only the node after part N")
    parser.add_argument("-t", "--test", action="append", help="only this test")
    parser.add_argument("labs", nargs="*")
    options = parser.parse_args()
    rows = json.loads(Job([DLAB, "list", "--json"]).text)["labs"]
    if unknown := set(options.labs) - {row["id"] for row in rows}:
        parser.error(f"no such lab: {', '.join(unknown)}")
    if (options.pack or options.unpack) and not options.folder:
        parser.error("--pack and --unpack need --from")
    return options, [Lab(row) for row in rows if (row["id"] in options.labs if options.labs else not row["elective"])]


def nodes_of(lab, options):
    if not options.folder:
        return unpack(patches_of(lab))
    return {path.stem: path.read_text() for path in sorted((options.folder / lab.id).glob("[0-9]-*.py"))}


def main():
    options, labs = read_options()
    if options.unpack:
        for lab in labs:
            (options.folder / lab.id).mkdir(parents=True, exist_ok=True)
            for step, source in unpack(patches_of(lab)).items():
                (options.folder / lab.id / f"{step}.py").write_text(source)
        return
    os.environ["DLAB_NO_SHRINK"] = "1"
    with tempfile.TemporaryDirectory(prefix="walks-") as folder:
        Job([DLAB, "new", "work", "--lang", "python"], cwd=folder)
        for lab in labs:
            program = Path(folder, "work", lab.id, f"{lab.id}.py")
            for what, problem in check(lab, nodes_of(lab, options), program, options):
                tally.check(f"{lab.id}: {what}", problem is None, problem)
    tally.finish()


if __name__ == "__main__":
    main()
