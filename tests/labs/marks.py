#!/usr/bin/env python3
"""Checks what the lesson screen says about the steps of each part that has marks.

walk     The walk with renamed messages is saved node by node. After each save, the screen must name the next step.
wrong    Each node of bug_steps.txt runs the tests of the step that has its bug, and the test that catches it. That step
         must not get a tick. If the step's own test fails, the step must also stay open, unless the table has a ?
         before the node: a known miss, where the run reaches the mark and cites none of its rules.
right    A correct node leaves no step with a mark open.

Without DLAB_SOAK=1, it runs the walks, and the wrong nodes that a test with marks catches.

usage: marks.py [walk] [wrong] [right] [LAB...]
"""
import json
import os
import re
import shutil
import sys
import tempfile
from pathlib import Path

sys.path[1:1] = [str(Path(__file__).resolve().parents[1] / folder) for folder in ("", "cli")]
import contracts
import rows
import walk_files
from harness import tally
from job import Job
from lab import DLAB, ROOT, Lab
from renamed_node import renamed
from tmux_terminal import Terminal
from walks import SCREEN_STORMS

SOAK = bool(os.environ.get("DLAB_SOAK"))
TICK, OPEN = "✓", "○"
# Where a node of the walk does not lead to the step after it: the step that it leads to, and what the screen says.
EXCEPTIONS = {
    ("replication", "4-failover.1"): (1, 'a field named "epoch"'),
    ("shard", "1-hash.3"): (5, "The tests up to step 4 pass"),  # that step needs no code
}


class Part:
    """A part with marks, in a workspace of its own."""

    def __init__(self, lab, part_id, work):
        self.lab, self.id, self.work = lab, part_id, work
        guide = next(ROOT.glob(f"stages/*/{lab.id}/guide.md")).read_text()
        self.goals = contracts.steps_of_goals(guide, contracts.tests_by_lab()[lab.id])[part_id]
        self.marks = {step: goal.split("/")[0] for goal, step in self.goals.items() if "/" in goal}
        self.keys = "[" * len(lab.parts) + "]" * [part["id"] for part in lab.parts].index(part_id)

    def begin(self, command):
        shutil.rmtree(self.work / ".dlab", ignore_errors=True)
        entry = {"run": [str(word) for word in command]}
        (self.work / "dlab.json").write_text(json.dumps({"language": "python", "labs": {self.lab.id: entry}}))
        (self.work / ".dlab").mkdir()
        (self.work / ".dlab/next.json").write_text('{"path": 2, "steps_open": true}')
        Job([DLAB, "next", self.lab.id], cwd=self.work)

    def tests_of(self, step):
        end = min(at for at in self.goals.values() if at >= step)
        return [goal.split("/")[0] for goal, at in self.goals.items() if at == end]

    def outline(self, command, tests):
        """The test that failed, and the sign of each step."""
        self.begin(command)
        options = [word for test in dict.fromkeys(tests) for word in ("-t", test)]
        options += ["--seeds", str(SCREEN_STORMS)] * ("storm" in tests)
        job = self.lab.grade("marks", None, *options, "-x", "--no-shrink", "--diagnose", "never", cwd=self.work)
        assert job.runs, job.text
        screen = Job([DLAB, "open", "--lesson", "--still", "-", "--size", "120x40", "--keys", self.keys], cwd=self.work)
        signs = {int(step): sign for sign, step in re.findall(r"^ . (\S) (\d+)\. ", screen.text, re.M)}
        return next((run["test"] for run in job.runs if run["verdict"] != "passed"), None), signs


def check_walk(part):
    lab_id, program = part.lab.id, part.work / part.lab.id / f"{part.lab.id}.py"
    part.begin(["python3", program.relative_to(part.work)])
    terminal = Terminal(part.work.parent / f"{lab_id}-{part.id}")
    try:
        terminal.start(part.work, [DLAB], 100, 40)
        terminal.wait("e edit")
        terminal.press(part.keys)
        for name, source in walk_files.read(lab_id)[1].items():
            if walk_files.part_of(name) != part.id or not walk_files.step_of(name):
                continue
            terminal.press("p")
            terminal.settle()
            program.write_text(renamed(lab_id, source))
            screen = terminal.wait("Tab shows why|did not pass|Press n to move on")
            step, words = EXCEPTIONS.get((lab_id, name), (walk_files.step_of(name) + 1, ""))
            is_right = f"Step {step} of" in screen.lines[1] and words in " ".join(screen.body.split())
            tally.check(f"{lab_id}: {name} leads to step {step}", is_right, screen.text)
    finally:
        terminal.close()


def bug_steps(part):
    for line in Path(__file__).with_name("bug_steps.txt").read_text().splitlines():
        lab_id, part_id, step, *names = line.split()
        if (lab_id, part_id) == (part.lab.id, part.id) and int(step):
            yield from ((name, int(step)) for name in names)


def wrong_node(lab_id, name):
    """Its command, and the test that catches it."""
    path = ROOT / "tests/wrong" / lab_id / f"{name}.py"
    if path.exists():
        return ["python3", path], re.search(r"test: ([\w-]+)", path.read_text())[1]
    return next((row.command, row.test) for row in rows.read(path.parent) if row.name == name)


def check_wrong(part):
    for name, step in bug_steps(part):
        command, catcher = wrong_node(part.lab.id, name.lstrip("?"))
        if not SOAK and (catcher not in part.marks.values() or catcher == "storm"):
            continue
        own_tests = part.tests_of(step)
        directed = [test for test in (*own_tests, catcher) if test != "storm"]
        failed, signs = part.outline(command, directed or ["storm"])
        must_stay = failed in own_tests and not name.startswith("?")
        is_right = signs[step] == OPEN if must_stay else signs[step] != TICK
        tally.check(f"{part.lab.id}: {name} fails {failed}, and step {step} shows {signs[step]}", is_right, str(signs))


def check_right(part):
    lab = part.lab
    paths = [*ROOT.glob(f"solutions/{lab.id}/python/*.py"), *sorted(ROOT.glob(f"tests/right/{lab.id}/*.py"))]
    for path in paths if SOAK else []:
        scope = re.search(r"^# part: (\S+)", path.read_text(), re.M)
        tests = set(lab.tests_of(scope and scope[1])) - {"storm"}
        if marks := {step: test for step, test in part.marks.items() if test in tests}:
            _, signs = part.outline(["python3", path], marks.values())
            tally.check(f"{lab.id}: {path.name} is past the marks of {part.id}",
                        all(signs[step] != OPEN for step in marks), str(signs))


def main():
    checks = {"walk": check_walk, "wrong": check_wrong, "right": check_right}
    lab_ids = set(sys.argv[1:]) - checks.keys()
    chosen = [checks[word] for word in sys.argv[1:] if word in checks] or checks.values()
    os.environ.update(LC_ALL="C.UTF-8", DLAB_RERUN="0", DLAB_CONFIRM="0")
    with tempfile.TemporaryDirectory(prefix="marks-") as folder:
        Job([DLAB, "new", "work", "--lang", "python"], cwd=folder)
        for lab in (Lab(row) for row in contracts.listed_labs() if not lab_ids or row["id"] in lab_ids):
            for part_id in dict.fromkeys(test["part"] for test in lab.tests if test["marks"]):
                for check in chosen:
                    check(Part(lab, part_id, Path(folder, "work")))
    tally.finish()


if __name__ == "__main__":
    main()
