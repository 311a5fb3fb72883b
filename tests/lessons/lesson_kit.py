"""The runs behind a lesson's answers and figures: what labs/LAB.py declares, and how such a run is made."""
import importlib.util
import json
import os
import shutil
import subprocess
from dataclasses import dataclass, field
from pathlib import Path
from typing import Callable, Optional

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
DLAB = ROOT / os.environ.get("BUILD", "build") / "dlab"


class Mistake(Exception):
    """A declaration does not fit the lab, or its run went differently."""


@dataclass
class Node:
    """The Python reference with `changes`, or the file `path` (relative to the repository, with {lab})."""
    changes: tuple = ()
    path: Optional[str] = None

    def source(self, lab):
        file = self.file(lab)
        if not file.exists():
            raise Mistake(f"{file.relative_to(ROOT)} does not exist")
        text = file.read_text()
        for old, new in self.changes:
            if text.count(old) != 1:
                raise Mistake(f"{old!r} occurs {text.count(old)} times in {file.name}, not once")
            text = text.replace(old, new)
        return text

    def file(self, lab):
        return ROOT / self.path.format(lab=lab) if self.path else next((ROOT / "solutions" / lab).glob("python/*.py"))

    def command(self, lab, folder):
        if not self.changes:
            return ["python3", str(self.file(lab))]
        # A reference finds the SDK and other references by relative paths.
        tree = folder / "tree"
        for python in ROOT.glob("solutions/*/python"):
            shutil.copytree(python, tree / python.relative_to(ROOT), ignore=shutil.ignore_patterns("__pycache__"))
        (tree / "core").symlink_to(ROOT / "core")
        copy = tree / self.file(lab).relative_to(ROOT)
        copy.write_text(self.source(lab))
        return ["python3", str(copy)]


def edit(*changes):
    """The Python reference, with each (old, new) replaced once. Without changes, the reference itself."""
    return Node(changes)


def wrong(name):
    return Node(path=f"tests/wrong/{{lab}}/{name}.py")


def right(name):
    return Node(path=f"tests/right/{{lab}}/{name}.py")


@dataclass
class Break:
    """A part's "Break it". The report must contain `fails` and be a failure, or contain `passes` and be a pass."""
    part: str
    node: Node
    test: str
    fails: Optional[str] = None
    passes: Optional[str] = None
    seed: int = 1
    seeds: int = 1


@dataclass
class Label:
    """A row's words, and what else it shows. README.md describes the fields."""
    words: str
    cells: dict = field(default_factory=dict)
    bars: dict = field(default_factory=dict)
    gauge: Optional[int] = None


def share_client_lane(e):
    e.src, e.dst = ("client" if lane and lane[0] == "c" else lane for lane in (e.src, e.dst))


@dataclass
class Figure:
    """`test` is a test's id, or the text of a scenario file. `start` and `end` are seconds."""
    name: str
    node: Node
    test: str
    label: Callable
    seed: int = 1
    start: float = 0
    end: float = float("inf")
    lanes: Optional[list] = None
    names: Optional[dict] = None
    legend: str = ""
    level: bool = False


def declared_labs():
    return sorted(path.stem for path in HERE.glob("labs/*.py"))


def declarations(lab):
    """The BREAKS and the FIGURES of a lab."""
    path = HERE / "labs" / f"{lab}.py"
    if not path.exists():
        raise Mistake(f"{path.relative_to(ROOT)} does not exist")
    spec = importlib.util.spec_from_file_location(f"lesson_{lab}", path)
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return getattr(module, "BREAKS", []), getattr(module, "FIGURES", [])


def lesson_folder(lab):
    return next(ROOT.glob(f"stages/*/{lab}/guide.md")).parent


def dlab(folder, *arguments):
    environment = {**os.environ, "NO_COLOR": "1", "PYTHONDONTWRITEBYTECODE": "1", "DLAB_HOME": str(ROOT)}
    done = subprocess.run([str(DLAB), *arguments], cwd=folder, env=environment, stdin=subprocess.DEVNULL, text=True,
                          errors="replace", stdout=subprocess.PIPE, stderr=subprocess.PIPE, timeout=1200)
    if done.returncode not in (0, 1):
        raise Mistake(f"dlab {arguments[0]} exited with status {done.returncode}: {done.stderr.strip()}")
    return done


def run_test(folder, lab, node, test, seed, seeds=1, *options):
    return dlab(folder, "test", lab, "-t", test, "--seed", str(seed), "--seeds", str(seeds), "-j", "1", "-x",
                "--no-shrink", *options, "--", *node.command(lab, folder))


def run_figure(folder, lab, figure):
    """The lines of the run's JSON export."""
    if "\n" in figure.test:
        (folder / "figure.scenario").write_text(figure.test)
        done = dlab(folder, "demo", "figure.scenario", "--seed", str(figure.seed), "--record", "run.db", "--",
                    *figure.node.command(lab, folder))
        if done.returncode:
            raise Mistake(f"the scenario did not reach its end: {done.stdout}{done.stderr}")
        run = "run.db"
    else:
        run_test(folder, lab, figure.node, figure.test, figure.seed, 1, "--keep", "--fabric", "sim")
        run = f"{lab}/{figure.test}"
    return [json.loads(line) for line in dlab(folder, "export", run, "--as", "json").stdout.splitlines()]
