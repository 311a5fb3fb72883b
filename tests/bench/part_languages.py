"""Where the time of a whole lab goes, for each language that has a reference solution, plain and graded (--box).

Each lab runs in a new workspace with one worker, as in grading. Compiling is not counted.

BENCH_LABS       the labs (default: the main path)
BENCH_LANGUAGES  the languages (default: all six)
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
from pathlib import Path

from timing import DLAB, ROOT, TINY, chosen_labs, time_test

# For each language: the tool that it needs, and the folder of a lab's sources in a workspace.
LANGUAGES = {"python": ("python3", "{lab}"), "c": ("cc", "{lab}"), "go": ("go", "{lab}"),
             "javascript": ("node", "{lab}"), "java": ("javac", "src/main/java/{package}"),
             "rust": ("cargo", "{lab}/src")}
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
        sources = work / LANGUAGES[language][1].format(lab=lab, package=lab.replace("-", "_"))
        shutil.rmtree(sources)
        shutil.copytree(self.root / "solutions" / lab / language, sources, ignore=shutil.ignore_patterns("go.mod"))
        entry = json.loads((work / "dlab.json").read_text())["labs"][lab]
        if language == "python" and not (work / entry["run"][-1]).exists():  # a module's name has no hyphen
            shutil.copy(min(sources.glob("*.py")), work / entry["run"][-1])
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
        if shutil.which(LANGUAGES[language][0]):
            yield language
        else:
            report.line(language, f"not measured: {LANGUAGES[language][0]} is not installed")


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
    if other and other.seconds:
        compare_with_other(report, this.seconds, other.seconds)
