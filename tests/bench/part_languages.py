"""Where the time of a whole lab goes, for each language that has a reference solution, plain and graded (--box).

Each lab runs in a new workspace with one worker, as in grading. Compiling is not counted.
It ends with a whole test of raft in each language, as a ratio to C. TypeScript stands for JavaScript there.

BENCH_LABS       the labs (default: the main path)
BENCH_LANGUAGES  the languages (default: all seven)
BENCH_MODES      plain or graded (default: both)
BENCH_STORMS     how many storms to run, with no directed test (default: 100)
BENCH_FULL       run the whole lab instead; for all labs and languages, that takes hours
BENCH_AGAINST    another dlab, in its source tree. It runs its own tests, SDKs and solutions.
"""
import collections
import json
import os
import shutil
import statistics
import subprocess
import sys
from pathlib import Path

from timing import DLAB, ROOT, TINY, chosen_labs, time_test

sys.path.append(str(ROOT / "tests/sdk"))
from solutions import install_solution

# The tool that each language needs.
LANGUAGES = {"python": "python3", "c": "cc", "go": "go", "javascript": "node", "typescript": "node", "java": "javac",
             "rust": "cargo"}
RAFT_GOALS = {"python": 4, "go": 4, "typescript": 4, "java": 4, "rust": 2}  # times the CPU time of C
MODES = {"plain": [], "graded": ["--box"]}
STORMS = os.environ.get("BENCH_STORMS", "2" if TINY else "" if os.environ.get("BENCH_FULL") else "100")
SLOWDOWN_GOAL = 1.1  # against the other dlab; it allows for noise


class Subject:
    """One dlab, with its workspaces and its times."""

    def __init__(self, dlab, root, folder):
        self.dlab, self.root, self.folder = dlab, root, folder
        self.seconds = {}  # of processor time, by lab, language and mode
        folder.mkdir()

    def has(self, lab, language):
        return (self.root / "solutions" / lab / language).is_dir()

    def build(self, lab, language):
        """Returns the node's command."""
        work = self.folder / language
        if not work.exists():
            subprocess.run([self.dlab, "new", work, "--lang", language], check=True, stdout=subprocess.DEVNULL)
        install_solution(work, lab, language, self.root)
        entry = json.loads((work / "dlab.json").read_text())["labs"][lab]
        if language == "python" and not (work / entry["run"][-1]).exists():  # a module's name has no hyphen
            shutil.copy(min((work / lab).glob("*.py")), work / entry["run"][-1])
        if "build" in entry:
            subprocess.run(entry["build"], cwd=work, check=True)
        return entry["run"]

    def measure(self, lab, language, mode):
        """Returns the runs of the report."""
        work = self.folder / language
        options = ["--fabric", "sim", "-j", "1", *MODES[mode], *(["-t", "storm", "--seeds", STORMS] if STORMS else [])]
        took = time_test(self.dlab, lab, options, self.build(lab, language), work, DLAB_PROFILE="1")
        self.seconds[lab, language, mode] = took.cpu_seconds
        return [run for test in json.loads((work / "report.json").read_text())["tests"] for run in test["runs"]]


def describe(runs):
    spent = collections.Counter()
    for one in runs:
        spent.update(one["profile"])
    shares = (f"{part.removesuffix('_ns')} {ns / sum(spent.values()):.0%}" for part, ns in spent.items())
    return f"{', '.join(shares)}; {statistics.mode(one['starts']['method'] for one in reversed(runs))}"


def measure_row(report, this, other, key):
    split = describe(this.measure(*key))
    text = f"{this.seconds[key]:.1f} s of CPU ({split})"
    if other and other.has(*key[:2]):
        other.measure(*key)
        text += f"; the other dlab: {other.seconds[key]:.1f} s"
    report.line(", ".join(key), text)


def compare_with_python(report, seconds):
    for (lab, language, mode), took in seconds.items():
        if language in ("javascript", "java") and (lab, "python", mode) in seconds:
            ratio = took / seconds[lab, "python", mode]
            report.at_most(f"{lab}, {language}, {mode}, against Python", ratio, 2, f"{ratio:.2f} times")


def compare_raft_with_c(report, this, languages):
    options = ["-j", "1", *(["-t", "elect-one"] if TINY else [])]
    seconds = {language: time_test(this.dlab, "raft", options, this.build("raft", language),
                                   this.folder / language).cpu_seconds
               for language in ("c", *(name for name in RAFT_GOALS if name in languages))}
    for language, took in list(seconds.items())[1:]:
        ratio = took / seconds["c"]
        report.at_most(f"a whole raft test, {language}, against C", ratio, RAFT_GOALS[language],
                       f"{ratio:.1f} times ({took:.1f} s and {seconds['c']:.1f} s of CPU)")


def compare_with_other(report, now, before):
    speedups = {key: before[key] / now[key] for key in before}
    python = [key for key in before if key[1:] == ("python", "plain")]
    if python:
        new, old = (sum(seconds[key] for key in python) for seconds in (now, before))
        report.at_most(f"{len(python)} labs in Python, against the other dlab", round(new / old, 2), SLOWDOWN_GOAL,
                       f"{new:.1f} s, was {old:.1f} s: {new / old:.2f} times")
    worst = min(speedups, key=speedups.get)
    report.at_least("the least speedup", speedups[worst], 1, f"{speedups[worst]:.2f} times ({', '.join(worst)})")


def installed_languages(report):
    for language in os.environ.get("BENCH_LANGUAGES", "python c" if TINY else "").split() or LANGUAGES:
        if language not in LANGUAGES:
            raise SystemExit(f"bench: the languages are {', '.join(LANGUAGES)}")
        if shutil.which(LANGUAGES[language]):
            yield language
        else:
            report.line(language, f"not measured: {LANGUAGES[language]} is not installed")


def other_subject(folder):
    if not os.environ.get("BENCH_AGAINST"):
        return None
    dlab = Path(os.environ["BENCH_AGAINST"]).resolve()
    if not dlab.is_file() or not (dlab.parent.parent / "solutions").is_dir():
        raise SystemExit("bench: BENCH_AGAINST must name build/dlab in a source tree")
    return Subject(dlab, dlab.parent.parent, folder)


def run(report, folder):
    this, other = Subject(DLAB, ROOT, folder / "this"), other_subject(folder / "other")
    languages = list(installed_languages(report))
    labs = [lab["id"] for lab in chosen_labs(DLAB) if (os.environ.get("BENCH_LABS") or not lab["elective"])
            and not (STORMS and lab["id"] == "sockets")]  # its `storm` is a single long run
    modes = os.environ.get("BENCH_MODES", "").split() or MODES
    if set(modes) - MODES.keys():
        raise SystemExit(f"bench: the modes are {', '.join(MODES)}")
    for key in ((lab, language, mode) for lab in labs for language in languages for mode in modes):
        if this.has(*key[:2]):
            measure_row(report, this, other, key)
    compare_with_python(report, this.seconds)
    if "raft" in labs and "c" in languages:
        compare_raft_with_c(report, this, languages)
    if other and other.seconds:
        compare_with_other(report, this.seconds, other.seconds)
