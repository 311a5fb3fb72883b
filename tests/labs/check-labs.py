#!/usr/bin/env python3
"""Proves that guides, starters, solutions, judges and wrong solutions of every lab belong together.

  every solution passes on sim (real_time.py has the other fabrics);
  every solution reaches the situations that the tests state, with the seeds that `dlab test` tries;
  every request of the lab overlaps a fault in its test `storm`;
  every starter, in a workspace as a learner gets it, fails a test with a sentence and a next step;
  every wrong solution (tests/wrong/LAB) fails the test that its first line names: `# test: NAME`, and the first thing that
  its verdict suspects is what is wrong: its second line, `# next: WORDS`, quotes it. `# next: -` says that the verdict suspects
  something else; that may be so for one in ten;
  it starts, unless it has the line `# does not start`;
  if only sim can catch it, `# skipped on proc: WORDS` quotes the check that a real-time run must report as skipped;
  every event, fault and time that such a verdict cites is in its run file, and it fits one screen (citations.py);
  each check names a rule; such a verdict cites the rule of `# rule:`, and its claims agree with the run (findings.py);
  each event that it marks concerns the finding's subject (marked_events.py);
  every row of tests/wrong/LAB/rows fails its test too, with a verdict that is as well-founded (rows.py);
  each place that fails a run is where a wrong solution or row fails, as tests/wrong/LAB/places records (places.py);
  each rule of the lesson has a check and a wrong node, or says that it is not tested (lesson_rules.py);
  with --release, the first of each lab gets -v and the search for its faults, and dlab still ends (always_ends.py);
  the first screen of the failure marks only those claims (first_screen.py);
  what is right in another way than the solutions (tests/right/LAB) passes: all, or the part or test of `# part: NAME`;
  the guide names the same messages, tests and points as the judge, and the hints have three levels for each;
  links, commands and names in all texts lead to what there is, and 80 columns cut nothing (texts.py).

By default it checks all of that, with every storm and as many further seeds as fit into a share of processor time. --quick,
--release, --short and --sample check less (DEPTHS, below). The last three give a wrong solution only its recorded seed.
--correct runs only the correct nodes and a starter, and --c-reference only one of those nodes.
--cheapest runs one wrong solution or row for each place. --record finds the seeds and the cheapest nodes again.
--verdicts prints what each wrong solution is told, to be read.

usage: check-labs.py [--sample | --texts | --short | --correct | --release | --quick | --wrong | --cheapest | --record]
                     [--verdicts] [--times N] [LAB...] [--only NODE...]
It ends with a line `N passed, N failed`.
"""
import argparse
import collections
import concurrent.futures
import json
import os
import pathlib
import re
import shlex
import shutil
import sys
import tempfile
import textwrap
import threading
import traceback
from typing import NamedTuple

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1]))
import always_ends
import citations
import findings
import first_screen
import harness
import lesson_rules
import marked_events
import messages
import places
import recorded_seeds
import rows
import storm_coverage
import texts
from harness import SOAK
from job import Job
from lab import DLAB, ROOT, Lab, Share, spread
from tiers import lab_ids

LANGUAGES = ("c", "python", "go")
FEW_STORMS = 5
STARTERS = [*LANGUAGES, "python-threads", "goroutines"]
LANGUAGE = {".c": "c", ".py": "python"}  # of right and wrong solutions
WRONG_SEEDS = {"sim": 20, "proc": 1}  # at most; it stops at the first that fails
WRONG_STORMS = 100
CHECKS_PER_CORE = 1 if SOAK else 2  # one computes while the other waits for a process or for Python's lock

# Seconds of the processor. The long runs are for the solutions in C.
WHOLE = {"c": 25, "python": 6, "go": 6, "right": 3} if SOAK else {"c": 3, "python": 0, "go": 0, "right": 0}


class Depth(NamedTuple):
    """How much of each lab is checked. The defaults are the least."""
    languages: tuple = ()     # references that play seed 1 of each test
    all_storms: tuple = ()    # references that also get a plain `dlab test`, with all its storms
    starters: int = 0         # in so many languages, which the labs take in turns
    any_wrong: bool = True
    all_wrong: bool = False   # otherwise only the first wrong solution
    cheapest: bool = False    # of those, only the ones in the record of places
    texts: bool = True        # the lesson, the hints and the other pages
    recorded: bool = False    # wrong solutions play their recorded seed, and no other
    rerun_one_in: int = 1     # of the wrong solutions; dlab repeats only their failures, which adds source lines; 0: none
    search: bool = False      # the first wrong solution also gets -v and the search for its faults
    briefly: tuple = ()       # references, or "right" solutions, that play seed 1 of each test and FEW_STORMS
    c_storms: int = FEW_STORMS  # in place of FEW_STORMS, for the reference in C
    real_time: bool = False   # wrong solutions of a lab whose own fabric is proc run there too
    whole: bool = False       # right solutions and further seeds
    optimization: str = "-O2"


DEPTHS = {
    "sample": Depth(languages=("c",), recorded=True, optimization="-O0"),
    "texts": Depth(any_wrong=False, recorded=True),
    "short": Depth(briefly=("c",), all_wrong=True, texts=False, recorded=True, rerun_one_in=12, optimization="-O1"),
    "correct": Depth(briefly=(*LANGUAGES, "right"), c_storms=50, starters=1, any_wrong=False, texts=False,
                     optimization="-O1"),
    "c-reference": Depth(briefly=("c",), c_storms=50, starters=1, any_wrong=False, texts=False, optimization="-O1"),
    "release": Depth(("c",), all_storms=("c",), all_wrong=True, texts=False, recorded=True, rerun_one_in=12,
                     search=True, optimization="-O1"),
    "quick": Depth(LANGUAGES, starters=len(STARTERS), all_wrong=True, real_time=True),
    "wrong": Depth(all_wrong=True, recorded=True, rerun_one_in=12),
    "cheapest": Depth(all_wrong=True, cheapest=True, texts=False, recorded=True, rerun_one_in=0),
    "record": Depth(all_wrong=True, texts=False),
    "whole": Depth(LANGUAGES, all_storms=LANGUAGES, starters=len(STARTERS), all_wrong=True, real_time=True, whole=True),
}


def share_of(what, options):
    return Share(all=WHOLE[what] * options.times, seeds=50 * options.times) if options.depth.whole else Share(all=0, seeds=1)


def started_pool(size):
    """A pool whose threads all exist. One that started on demand would inherit the core and priority of its submitter."""
    pool, barrier = concurrent.futures.ThreadPoolExecutor(size), threading.Barrier(size)
    concurrent.futures.wait([pool.submit(barrier.wait) for _ in range(size)])
    return pool


class Tally(harness.Tally):
    """Counts and prints. What computes stays on one core; what waits for the wall clock goes on beside it."""

    def __init__(self, nice):
        super().__init__()
        self.citations = []  # of each wrong solution: what kind of rule its verdict cites
        self.failing_seeds = {}  # of each wrong solution that --record has run
        self.failures = collections.defaultdict(dict)  # by lab and node: its places.Failure, or None
        self.cores, self.nice = sorted(os.sched_getaffinity(0)) * CHECKS_PER_CORE, nice
        self.computing = concurrent.futures.ThreadPoolExecutor(len(self.cores), initializer=self.take_core)
        self.waiting = started_pool(6)
        self.futures = []

    def take_core(self):
        """For this thread and what it starts. A run on sim stays on the core where it begins: two that begin on the same one
        would share it to their end."""
        os.sched_setaffinity(0, {self.cores.pop()})
        os.nice(self.nice)

    def say(self, ok, what, detail=""):
        self.check(what, ok, detail)

    def played(self, who, played):
        self.say(not played.failed, f"{who} passes {played.what}", played.failed.text[-6000:] if played.failed else "")

    def later(self, waits, check, lab, *arguments):
        self.futures.append((self.waiting if waits else self.computing).submit(self.run_check, check, lab, *arguments))

    def run_check(self, check, lab, *arguments):
        """A check that breaks off has failed, and the others go on."""
        try:
            check(self, lab, *arguments)
        except Exception:
            self.say(False, f"{lab.id if lab else 'all labs'}: {check.__name__} broke off", traceback.format_exc())

    def wait(self):
        while self.futures:  # a check may have added another when it ends
            self.futures.pop().result()


def helpful(run, starts=True):
    """A node that does not start shows nothing about a test, unless that is its mistake."""
    return all(run.get(key) for key in ("rule", "expected", "seen", "hint")) and run["start_failed"] != starts


def first_failure(job):
    return next((run for run in job.runs if run["verdict"] == "failed"), {})


def programs(folder):
    return sorted(path for path in folder.glob("*.*") if path.suffix in LANGUAGE)


# --- what must pass ---

def tests_to_play(lab, language, depth):
    """Those that a reference plays with seed 1, apart from a plain `dlab test`."""
    if language in depth.all_storms and not depth.whole:  # its plain `dlab test` has seed 1 of the others
        return lab.optional_tests
    if depth is DEPTHS["sample"]:  # the depth "correct" plays them all
        return lab.first_tests()
    return lab.tests_of(None)


def check_solution(tally, lab, language, options):
    source = ROOT / "solutions" / lab.id / language
    if not source.is_dir():
        if language != "go":  # where somebody has written one
            tally.say(False, f"{lab.id}: there is no solution in {language}")
        return
    command, error = lab.build(language, source)
    if error:
        tally.say(False, f"{lab.id}: the {language} solution does not build cleanly", error)
    else:
        if tests := tests_to_play(lab, language, options.depth):
            played = lab.play(language, command, share_of(language, options), tests)
            tally.played(f"{lab.id}: the {language} solution", played)
            for test in played.missed:
                check_situations(tally, lab, language, command, test)
        if language in options.depth.all_storms:
            check_all_storms(tally, lab, f"the {language} solution", language, command)
        if language == "c" and options.depth.all_wrong and not lab.waits and lab.tests_of("storm"):
            missing = storm_coverage.missing_requests(lab, command)
            tally.say(not missing, f"{lab.id}: every request overlaps a fault in storm", f"    these never do: {missing}")


def check_situations(tally, lab, language, command, test):
    """Seed 1 missed a situation of this test. Without --seeds, dlab tries further seeds."""
    job = lab.grade(language, command, "-t", test)
    tally.say(job.status == 0 and not job.unreached,
              f"{lab.id}: the {language} solution reaches the situations of {test} in {len(job.runs)} runs", job.text[-6000:])


def check_all_storms(tally, lab, who, what, command, part=None):
    """As a learner runs it: without --seeds, each randomized test has its full number of runs."""
    tests = lab.tests_of(part) if part else []
    job = lab.grade(what, command, *(word for test in tests for word in ("-t", test)))
    tally.say(job.status == 0, f"{lab.id}: {who} passes a plain `dlab test`, {len(job.runs)} runs", job.text[-6000:])
    if what != "right":
        tally.say(not job.unreached, f"{lab.id}: {who} reaches all situations", "\n".join(job.unreached))
        warnings = re.findall(r"^  warning in .*", job.text, re.M)
        tally.say(not warnings, f"{lab.id}: {who} gets no warning", "\n".join(warnings))


def first_line(path, key):
    """What stands behind `# KEY:`."""
    match = re.match(rf"\W+{key}:\s*([\w-]+)", path.read_text())
    return match and match[1]


def check_right(tally, lab, path, options):
    part = first_line(path, "part")
    if not lab.tests_of(part):
        tally.say(False, f"{lab.id}: {path.name}: its first line names no part or test of the lab")
    else:
        command, error = lab.build(LANGUAGE[path.suffix], path)
        tally.say(not error, f"{lab.id}: {path.name} builds cleanly", error)
        tally.played(f"{lab.id}: {path.name}, which is right in another way,",
                     lab.play("right", command, share_of("right", options), lab.tests_of(part)))
        check_all_storms(tally, lab, path.name, "right", command, part)


def check_briefly(tally, lab, language, source, storms=FEW_STORMS):
    """Of a reference's folder, or a right solution's file."""
    command, error = lab.build(language, source)
    tests = lab.tests_of(first_line(source, "part") if source.is_file() else None)
    tally.say(tests and not error, f"{lab.id}: {source.name} builds cleanly, and has tests", error)
    for is_storm, seeds in (False, 1), (True, storms):
        if words := [word for test in tests if test.endswith("storm") == is_storm for word in ("-t", test)]:
            with tempfile.TemporaryDirectory() as folder:
                job = lab.grade("right", command, *words, "--seeds", seeds, cwd=folder)
            tally.say(job.status == 0, f"{lab.id}: {source.name} passes {len(job.runs)} runs", job.text[-6000:])


# --- what must fail ---

def check_starter(tally, lab, language, workspace):
    job = lab.grade("starters", None, "-x", cwd=workspace)
    tally.say(job.status == 1 and helpful(first_failure(job)),
              f"{lab.id}: the {language} starter starts, and fails with a sentence and a next step", job.text[-3000:])


def first_suspect(run):
    """What was seen, and of each piece of advice the likeliest suspect: the choice, the notes, and the check's own."""
    ranked, slip = run["explanation"].get("advice", []), run["explanation"].get("slip")
    texts = [one["text"] for one in ranked if one == slip or "kind" not in one]
    return " | ".join([str(run.get("seen")), *(text.split("; or ")[0] for text in [run.get("hint", ""), *texts])])


def tell_verdict(path, run):
    words = [f"{key:>9}: {run.get(key)}" for key in ("rule", "expected", "seen")]
    words += [f"{one['basis']:>9}: {one['text']}" for one in run["explanation"].get("advice", [])]
    mistake = "; ".join(path.changes) if is_row(path) else path.read_text().splitlines()[0]
    return "\n".join([f"{path.name}: {mistake}", f"    check: {places.name_of(run)}",
                      *(textwrap.fill(w, 120, subsequent_indent=" " * 11) for w in words)])


def check_suspect(tally, lab, path, run):
    """Only the first seed's verdict counts: it is what a learner reads."""
    words = re.search(r"^\W+next: *(.*)", path.read_text(), re.M)
    if not words:
        tally.say(False, f"{lab.id}: {path.name}: its second line names what the verdict leads to: `next: ...`")
        return
    leads = words[1] != "-"
    tally.say(not leads or words[1] in first_suspect(run),
              f"{lab.id}: {path.name}: the verdict leads to what its second line names", tell_verdict(path, run))


def must_name_rules(lab, options):
    """Outside CI, a lab that was written for an earlier release need not."""
    main = ROOT / "labs" / lab.id / f"{lab.id}.c"
    return options.depth.recorded or (main.exists() and ".rules = " in main.read_text())


def check_finding(tally, lab, path, run, folder, with_screen):
    file = pathlib.Path(folder, run["file"])
    if is_row(path):  # it states no rule
        problems = [*findings.claim_problems(run, file), *([] if findings.cited_rule(run) else ["it cites no rule"])]
    else:
        problems = findings.problems_of_verdict(lab.id, path, run, file)
        tally.citations.append(findings.kind_of_citation(lab.id, path, run))
    tally.say(not problems, f"{lab.id}: {path.name}: the verdict cites its rule, and its claims are in the run",
              "\n".join([*problems, findings.describe(run)]))
    unrelated = list(marked_events.problems(run, file))
    tally.say(not unrelated, f"{lab.id}: {path.name}: each marked event concerns the subject", "\n".join(unrelated))
    if with_screen:
        problems = first_screen.problems(file)
        tally.say(not problems, f"{lab.id}: {path.name}: the first screen marks the claims", "\n".join(problems))


def is_row(node):
    return isinstance(node, rows.Row)


def test_of(node):
    return node.test if is_row(node) else first_line(node, "test")


def command_of(lab, node):
    """And what the compiler said."""
    return (node.command, "") if is_row(node) else lab.build(LANGUAGE[node.suffix], node)


def seeds_to_search(node, fabric):
    if fabric == "sim" and test_of(node).endswith("storm"):
        return max(WRONG_STORMS, recorded_seeds.seed_of(node))
    return WRONG_SEEDS[fabric]


def check_place(tally, lab, node, run):
    """Another check may catch the node when its own no longer does."""
    found, place = places.name_of(run), places.recorded_for(lab.id, node.name)
    if place:
        tally.say(found == place, f"{lab.id}: {node.name} fails at {place}",
                  f"It now {f'fails at {found}' if run else 'passes'}. Repair the check at {place} if it no longer "
                  f"works. If you changed the checks or the runs on purpose, run `{places.how_to_record(lab.id)}`.")


def record_wrong(tally, lab, node, options):
    """Keeps the recorded seed if it still works. Otherwise takes the first seed that fails at the node's recorded place,
    or else the first that fails at all."""
    command, error = command_of(lab, node)
    place, failures = places.recorded_for(lab.id, node.name), []
    for first, seeds in (recorded_seeds.seed_of(node), 1), (1, seeds_to_search(node, "sim")):
        with tempfile.TemporaryDirectory() as folder:
            job = lab.grade("wrong", command, "-t", test_of(node), "--seed", first, "--seeds", seeds,
                            *([] if place else ["-x"]), cwd=folder, env={**os.environ, "DLAB_RERUN": "0"})
        failures += [(run, job.cpu / len(job.runs)) for run in job.runs if run["verdict"] == "failed"]
        if fitting := [(run, cpu) for run, cpu in failures if place in (None, places.name_of(run))]:
            break
    tally.say(failures, f"{lab.id}: {node.name} fails {test_of(node)} on sim", error or job.text[-3000:])
    tally.failures[lab.id][node.name] = None
    for run, cpu in (fitting or failures)[:1]:
        tally.failures[lab.id][node.name] = places.Failure(places.name_of(run), cpu)
        tally.failing_seeds[node] = run["seed"]
        if options.verdicts:
            print(tell_verdict(node, run), flush=True)


def check_wrong(tally, lab, path, fabric, options, rerun=True, searches=False):
    """Of a wrong solution's path, or a row."""
    test, header = test_of(path), "" if is_row(path) else path.read_text()
    what = f"{lab.id}: {path.name} fails {test} on {fabric}"
    if test not in [t["id"] for t in lab.tests]:
        tally.say(False, f"{what}: its first line names no test of the lab")
        return
    command, error = command_of(lab, path)
    first, seeds, advice = 1, seeds_to_search(path, fabric), ""
    if options.depth.recorded:
        first, seeds = recorded_seeds.seed_of(path), 1
        advice = f"\n    If a change has moved the seeds, run: {places.how_to_record(lab.id)}"
    env = {**os.environ, "COLUMNS": str(citations.SCREEN_COLUMNS), "DLAB_RERUN": str(int(rerun))}
    env["DLAB_NO_SHRINK"] = "0" if searches else "1"
    with tempfile.TemporaryDirectory() as folder:  # wrong solutions of one test would overwrite each other's run files
        job = lab.grade("wrong", command, "-t", test, "--fabric", fabric, "--seed", str(first), "--seeds", str(seeds), "-x",
                        *(["-v"] if searches else []), cwd=folder, env=env)
        if searches:
            tally.say(always_ends.has_ended(job), f"{lab.id}: {path.name} ends with -v and --json", job.text[-3000:])
        failed = not error and job.status == 1 and helpful(first_failure(job), "# does not start" not in header)
        if failed:
            untrue = list(citations.problems(first_failure(job), pathlib.Path(folder, first_failure(job)["file"])))
            tally.say(not untrue, f"{lab.id}: {path.name}: what the verdict cites is in the run", "\n".join(untrue))
        if failed and not searches:
            unfit = list(citations.screen_problems(first_failure(job), job.text))
            tally.say(not unfit, f"{lab.id}: {path.name}: the verdict fits one screen", "\n".join([*unfit, job.text]))
        if failed and fabric == "sim" and must_name_rules(lab, options):
            check_finding(tally, lab, path, first_failure(job), folder, rerun)
    if fabric == "proc" and (skip := re.search(r"^\W+skipped on proc: *(.+)", header, re.M)):
        admitted = any(one["what"] == skip[1] for run in job.runs for one in run.get("skipped", []))
        tally.say(admitted, f"{lab.id}: {path.name}: on proc, the report says that it skipped {skip[1]}", job.text[-3000:])
        return
    tally.say(failed, what, error or job.text[-3000:] + advice)
    run = first_failure(job)
    if options.depth.cheapest:
        check_place(tally, lab, path, run)
    if failed and options.verdicts:
        print(tell_verdict(path, run), flush=True)
    if failed and not is_row(path):
        check_suspect(tally, lab, path, run)


def wrong_solutions(tally, lab):
    """One for each test first, then the others."""
    paths = programs(ROOT / "tests/wrong" / lab.id)
    if len(paths) < 2:
        tally.say(False, f"{lab.id}: there are fewer than two wrong solutions")
    place = {test["id"]: number for number, test in enumerate(lab.tests)}  # earlier tests are usually cheaper
    paths.sort(key=lambda path: place.get(first_line(path, "test"), -1))
    return spread(paths, lambda path: first_line(path, "test"))


def wrong_nodes(tally, lab, options):
    """The wrong solutions and rows that these options run."""
    if not options.depth.any_wrong:
        return []
    nodes = [*wrong_solutions(tally, lab), *rows.read(ROOT / "tests/wrong" / lab.id)]
    if options.only:
        nodes = [node for node in nodes if node.name.removesuffix(".py") in options.only]
        tally.say(len(nodes) == len(options.only), f"{lab.id}: --only names its wrong solutions and rows")
    if options.depth.cheapest:
        nodes = [node for node in nodes if node.name in places.recorded(lab.id).values()]
    return nodes if options.depth.all_wrong else nodes[:1]


def check_command(tally, _, place, command):
    """A line of tests/wrong/commands."""
    words = [word.replace("$NODE", str(rows.NODE)).replace("$ROOT", str(ROOT)) for word in shlex.split(command)]
    env = {**os.environ, "DLAB_LABS": str(ROOT / "tests/labs/workloads"), "DLAB_RERUN": "0"}
    with tempfile.TemporaryDirectory() as folder:
        report, end = pathlib.Path(folder, "report.json"), words.index("--")
        job = Job([DLAB, *words[:end], "--json", report, *words[end:]], cwd=folder, env=env)
        tests = json.loads(report.read_text())["tests"] if report.exists() else []
    job.runs = [run for test in tests for run in test["runs"]]
    found = places.name_of(first_failure(job))
    tally.say(found == place, f"a command fails at {place}",
              f"Repair that check, or its line in tests/wrong/commands. `dlab {command}` "
              f"{f'fails at {found}' if found else 'fails at no check'}:\n{job.text[-3000:]}")


def check_places(tally, lab):
    owner = lab.id if lab else places.SHARED
    if lab and lab.id not in lesson_rules.built_in_labs():
        return
    problems = list(places.problems(owner))
    tally.say(not problems, f"{owner}: each check is where a wrong node fails", "\n".join(problems))


# --- texts ---

def check_texts(tally, lab):
    folder = next(iter(ROOT.glob(f"stages/*/{lab.id}")), ROOT / "stages" / lab.id)
    guide, hints = ((folder / name).read_text() if (folder / name).exists() else "" for name in ("guide.md", "hints.md"))
    named = {m[1]: int(m[2]) for m in re.finditer(r"^- \*\*([\w-]+)\*\* \((\d+)", guide, re.M)}
    tally.say(messages.renewed(guide, lab.calls) == guide, f"{lab.id}: the guide's table of messages is the judge's",
              "    `make guides` writes it")
    table, parts = ({row["id"]: row["points"] for row in rows} for rows in (lab.tests, lab.parts))
    tally.say({**parts, **table, **named} == {**parts, **table} and table.keys() <= named.keys(),  # it may name parts, too
              f"{lab.id}: the guide names the tests and points of the judge", f"    guide: {named}\n    judge: {table} {parts}")
    tally.say(sum(table.values()) == 100, f"{lab.id}: the points add up to 100", str(sum(table.values())))
    levels = dict(re.findall(r"^## ([\w/-]+)\n(.*?)(?=^## |\Z)", hints, re.M | re.S))
    of_phases = {name for name in levels if "/" in name}
    unknown = of_phases - {f"{test['id']}/{phase['id']}" for test in lab.tests for phase in test["phases"] + test["marks"]}
    tally.say(not unknown, f"{lab.id}: the hints name only phases and marks that exist", f"    unknown: {sorted(unknown)}")
    short = [t for t in (*table, *of_phases) if not all(re.search(rf"^{n}\. ", levels.get(t, ""), re.M) for n in (1, 2, 3))]
    tally.say(not short, f"{lab.id}: the hints have three levels for every test", f"    missing: {short}")
    tell_problems(tally, f"{lab.id}: links, commands and names of its texts", texts.problems_of_lab(lab.id, folder))


def check_rules(tally, lab):
    problems = list(findings.problems_of_grader(lab) if lab else findings.problems_of_shared_checks())
    tally.say(not problems, f"{lab.id if lab else 'core/judge'}: each check names its rule", "\n".join(problems))
    if lab and lab.id not in lesson_rules.built_in_labs():
        return
    gaps = list(lesson_rules.gaps(lab.id) if lab else lesson_rules.problems_of_main_path())
    tally.say(not gaps, f"{lab.id if lab else 'main path'}: each rule has a check and a wrong node", "\n".join(gaps))


def check_pages(tally, _):
    check_rules(tally, None)
    wrong = [path.read_text() for folder in ROOT.glob("tests/wrong/*") for path in programs(folder)]
    leading = sum(not re.search(r"^\W+next: *-$", text, re.M) for text in wrong)
    tally.say(10 * leading >= 9 * len(wrong), f"nine in ten verdicts lead to what is wrong: {leading} of {len(wrong)}")
    tell_problems(tally, "links and commands of the other pages", texts.problems_of_pages())


def tell_problems(tally, what, problems):
    found = [f"    {problem}" for problem in problems]
    tally.say(not found, f"{what} are right, and fit the screen", "\n".join(found))


def tell_time(lab):
    if lab.ended:
        parts = ", ".join(f"{what} {seconds:.1f}" for what, seconds in sorted(lab.cost.items()))
        print(f"  time   {lab.id:<20} {lab.ended - lab.began:5.1f} s, processor {sum(lab.cost.values()):.1f} s: {parts}")


def check_lab(tally, lab, number, workspaces, options):
    depth = options.depth
    if depth.texts:
        tally.later(False, check_texts, lab)
    if depth.texts and must_name_rules(lab, options):
        tally.later(False, check_rules, lab)
    for language in depth.languages:
        tally.later(False, check_solution, lab, language, options)
    for language in set(depth.briefly) & set(LANGUAGES):
        source = ROOT / "solutions" / lab.id / language
        if language != "go" or source.is_dir():
            tally.later(False, check_briefly, lab, language, source, depth.c_storms if language == "c" else FEW_STORMS)
    for path in programs(ROOT / "tests/right" / lab.id) if "right" in depth.briefly else []:
        tally.later(False, check_briefly, lab, LANGUAGE[path.suffix], path)
    for turn in range(depth.starters):
        language = STARTERS[(number + turn) % len(STARTERS)]
        tally.later(lab.waits, check_starter, lab, language, workspaces / language)
    for turn, path in enumerate(wrong_nodes(tally, lab, options), 1):
        if depth is DEPTHS["record"]:
            tally.later(False, record_wrong, lab, path, options)
            continue
        rerun = depth.rerun_one_in > 0 and turn % depth.rerun_one_in == 0
        tally.later(False, check_wrong, lab, path, "sim", options, rerun)
        if depth.search and turn == 1:
            tally.later(False, check_wrong, lab, path, "sim", options, False, True)
        if lab.waits and depth.real_time:
            tally.later(True, check_wrong, lab, path, "proc", options)
    for path in programs(ROOT / "tests/right" / lab.id) if depth.whole else []:
        tally.later(False, check_right, lab, path, options)


def read_options():
    parser = argparse.ArgumentParser()
    depths = parser.add_mutually_exclusive_group()
    for name, text in (("sample", "the texts, the C reference on one test of each part, and one wrong solution"),
                       ("texts", "the lesson, the hints and the rules"),
                       ("short", "the C reference with a few storms, and every wrong solution"),
                       ("correct", "every correct node on each of its tests, with a few storms"),
                       ("c-reference", "the same, but only for the C reference"),
                       ("release", "the C reference with all storms, and every wrong solution"),
                       ("quick", "seed 1, and nothing by the wall clock that need not be"),
                       ("wrong", "the texts, and every wrong solution with its recorded seed"),
                       ("cheapest", "for each place that fails a run, the recorded wrong solution or row"),
                       ("record", "record each wrong solution's failing seed, and the cheapest for each place")):
        depths.add_argument(f"--{name}", dest="depth", action="store_const", const=DEPTHS[name], help=text)
    parser.add_argument("--verdicts", action="store_true", help="print what each wrong solution is told")
    parser.add_argument("--times", type=int, default=1, help="so many times the seeds")
    parser.add_argument("--only", nargs="+", metavar="NODE", type=lambda name: name.removesuffix(".py"),
                        help="of one lab's wrong solutions and rows, only these")
    parser.add_argument("labs", nargs="*")
    parser.set_defaults(depth=DEPTHS["whole"])
    options = parser.parse_args()
    labs = [Lab(row, options.depth.optimization) for row in json.loads(Job([DLAB, "list", "--json"]).text)["labs"]]
    if set(options.labs) - {lab.id for lab in labs}:
        parser.error(f"the labs are {', '.join(lab.id for lab in labs)}")
    if options.only and len(options.labs) != 1:
        parser.error("name one lab before --only")
    if set(options.labs) == {lab.id for lab in labs}:  # the checks of what the labs share then run too
        options.labs = []
    return options, [lab for lab in labs if not options.labs or lab.id in options.labs]


def main():
    options, labs = read_options()
    if not SOAK:
        os.environ["DLAB_CONFIRM"] = "0"  # a wrong node is expected to fail, so one run is enough
    os.environ["DLAB_NO_SHRINK"] = "1"  # tests/cli/test_verdicts.py covers the search for a failure's faults
    os.environ["GOFLAGS"], os.environ["GOPROXY"] = "-mod=mod", "off"
    tally = Tally(nice=10 if options.depth.whole else 0)
    folder = pathlib.Path(tempfile.mkdtemp(prefix="check-labs-"))
    try:
        for language in STARTERS if options.depth.starters else []:
            job = Job([DLAB, "new", folder / language, "--lang", language], cwd=folder)
            tally.say(job.status == 0, f"dlab new --lang {language}", job.text)
        if options.depth.texts and not options.labs:
            tally.later(False, check_pages, None)
        for line in places.commands().items() if options.depth.cheapest and not options.labs else []:
            tally.later(False, check_command, None, *line)
        for lab in labs:
            check_lab(tally, lab, lab_ids().index(lab.id), folder, options)
        tally.wait()
    finally:
        shutil.rmtree(folder)
    if options.depth is DEPTHS["record"]:
        recorded_seeds.record(tally.failing_seeds)
        for lab in labs:
            places.record(lab.id, tally.failures[lab.id])
    if options.depth in (DEPTHS["cheapest"], DEPTHS["record"]):
        for lab in labs if options.labs else [*labs, None]:
            tally.run_check(check_places, lab)
    if tally.citations:
        print(f"  rules  {findings.summary(tally.citations)}")
    for lab in labs:
        tell_time(lab)
    tally.finish()


if __name__ == "__main__":
    main()
