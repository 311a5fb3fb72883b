"""The rows of grading_ways.py: for each lab, the nodes that are handed in."""
import json
import re
import shutil
from pathlib import Path
from typing import NamedTuple

import recorded_seeds
from harness import ROOT, dlab
from lab import Lab

LANGUAGES_LAB = "unique-ids"  # a small lab with restarts, saved state and a reference in every language
TOOLS = {"c": "cc", "python": "python3", "go": "go", "javascript": "node", "java": "javac", "rust": "cargo"}


def header(path, key):
    match = re.search(rf"^# {key}: *([\w-]+)", path.read_text(), re.M)
    return match and match[1]


class Submission(NamedTuple):
    lab: Lab
    kind: str        # reference, wrong, threads, or a language
    source: Path     # a Python file, or a folder of solutions/
    part: str = ""   # the only part or test that is graded

    @property
    def name(self):
        return self.lab.id if self.kind == "reference" else f"{self.lab.id}-{self.kind}"

    @property
    def settings(self):
        """An expected failure needs none of the reruns that confirm and explain it."""
        return {"DLAB_RERUN": "0", "DLAB_NO_SHRINK": "1"} if self.kind == "wrong" else {}

    def assignment(self):
        """Its lines in a course file."""
        return f"assignment: {self.name}\nlab: {self.lab.id}\n" + (f"parts: {self.part}\n" if self.part else "")

    def write(self, folder):
        if self.kind in TOOLS:
            self.solve_workspace(folder)
            return
        folder.mkdir()
        command = self.copy_python(folder) if self.source.is_file() else self.copy_binary(folder)
        (folder / "dlab.json").write_text(json.dumps({"labs": {self.lab.id: {"run": command}}}))

    def solve_workspace(self, folder):
        dlab("new", folder, "--lang", self.kind, cwd=folder.parent)
        (reference,) = (path for path in self.source.glob("*.*") if path.name != "go.mod")
        (starter,) = folder.glob(f"**/{self.lab.id.replace('-', '[-_]')}/**/{reference.name}")
        shutil.copy(reference, starter)

    def copy_binary(self, folder):
        """It is compiled once for all ways. The rows of the languages cover the grader's builds."""
        (binary,), error = self.lab.build("c", self.source)
        assert not error, error
        shutil.copy(binary, folder / "reference")
        return ["./reference"]

    def copy_python(self, folder):
        """The node finds the SDK and the nodes that it extends by relative paths."""
        files = [path for top in ("solutions", "tests/right", "tests/wrong")
                 for path in (ROOT / top / self.lab.id).rglob("*.py")]
        others = {name for path in files for name in re.findall(r"[\w-]+/python", path.read_text())}
        files += [path for name in others for path in (ROOT / "solutions" / name).glob("*.py")]
        for path in (*files, *ROOT.glob("core/sdk/python/*.py")):
            copy = folder / path.relative_to(ROOT)
            copy.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(path, copy)
        return ["python3", str(self.source.relative_to(ROOT))]


def wrong_node(lab):
    """The first by name that starts, and with seed 1 fails a directed test that has points."""
    directed = {test["id"] for test in lab.tests if test["points"] and not test["id"].endswith("storm")}
    return next(path for path in sorted(ROOT.glob(f"tests/wrong/{lab.id}/*.py"))
                if header(path, "test") in directed and recorded_seeds.seed_of(path) == 1
                and "# does not start" not in path.read_text())


def submissions_of(lab):
    solutions, wrong = ROOT / "solutions" / lab.id, wrong_node(lab)
    yield Submission(lab, "reference", solutions / "c")
    yield Submission(lab, "wrong", wrong, header(wrong, "test"))
    for path in ROOT.glob(f"tests/right/{lab.id}/thread_each.py"):
        yield Submission(lab, "threads", path, header(path, "part"))
    if lab.id == LANGUAGES_LAB:
        yield from (Submission(lab, language, solutions / language) for language in TOOLS)
