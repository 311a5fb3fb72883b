#!/usr/bin/env python3
"""Repeats the measurements of the sections "How fast is it?", of stage 1 and of the capstone's model paper.

A page has one `dlab bench` command, and a table. Each row adds options to the command or names another lab, and gives
one measure for each point. The Python reference must have these figures, and the others must be close to them.

usage: speed.py [--language c|go] [PAGE...]      a PAGE is a lab, `foundations` or `capstone`
"""
import argparse
import functools
import json
import pathlib
import re
import shlex
import subprocess
import sys
import tempfile

HERE = pathlib.Path(__file__).resolve().parent
sys.path[1:1] = [str(HERE.parent), str(HERE.parent / "labs")]
from harness import DLAB, ROOT, SOAK, tally
from lab import Lab

WORDS_MAX, TOLERANCE, TAIL_FACTOR, CLEAR_GAIN = 300, 0.06, 1.8, 1.25
SEEDS = (1, 2, 3) if SOAK else (1,)
MEASURES = {"req/s": lambda point: point["requests_per_second"], "median ms": lambda point: point["median_ms"],
            "p99 ms": lambda point: point["p99_ms"], "messages": lambda point: point["messages_per_request"],
            "busiest %": lambda point: point["busiest"]["percent"]}
FOLDER = tempfile.TemporaryDirectory()


def gains_no_writes(points, _):
    return all(point["requests_per_second"] < points[0]["requests_per_second"] for point in points[1:])


def obeys_littles_law_at_a_higher_limit(points, stated):
    last = points[-1]
    in_system = last["requests_per_second"] * last["median_ms"] / 1000
    return last["bottlenecks"] and is_close(in_system, last["clients"]) and last["requests_per_second"] > stated[-1]


# These references send several entries in one message. Their sections say what still holds for them.
BATCHING = {("replication", "go"): gains_no_writes, ("raft-kv", "c"): obeys_littles_law_at_a_higher_limit}


def is_close(measured, stated):
    return abs(measured - stated) <= TOLERANCE * stated


def is_same_tail(measured, stated):
    """A design's retries and anti-entropy decide its slowest requests, but not whether they wait for a slow node."""
    return float(stated) / TAIL_FACTOR < measured < float(stated) * TAIL_FACTOR


def is_rounded_to(measured, stated):
    decimals = len(stated.partition(".")[2])
    return abs(measured - float(stated)) <= 0.5 * 10 ** -decimals + 1e-9


@functools.cache
def reference(lab, language):
    if language == "python":
        return []
    rows = json.loads(subprocess.check_output([DLAB, "list", "--json"]))["labs"]
    row = next(row for row in rows if row["id"] == lab)
    return ["--no-reference", "--", *Lab(row).build(language, ROOT / "solutions" / lab / language)[0]]


@functools.cache
def bench(*words, cwd=FOLDER.name):
    done = subprocess.run([DLAB, "bench", "--json", "-j", "1", *words], cwd=cwd, stdout=subprocess.PIPE, check=True)
    return json.loads(done.stdout)["points"]


def rows_of(text):
    """The lab, the options, the measure and the stated figures of each row."""
    lab, *options = shlex.split(re.search(r"^    dlab bench (.*)", text, re.M)[1])
    table = text.partition("| added options")[2]
    rows = re.findall(r"^\| (none|`[^`]+`)( instead)? \| ([^|]+) \| (.*) \|$", table, re.M)
    assert rows, "there is no table"
    for added, instead, measure, figures in rows:
        words = [] if added == "none" else shlex.split(added.strip("`"))
        words = [*words, *options] if instead else [lab, *options, *words]
        yield words[0], words[1:], measure, figures.replace(",", "").split(" | ")


def check_row(name, points, measure, stated, agrees):
    measured = [MEASURES[measure](point) for point in points]
    tally.check(f"{name}: {measure}", len(measured) == len(stated) and all(map(agrees, measured, stated)),
                f"the page says {stated}, and the run {measured}")


def check_bottlenecks(text):
    """Doubling the speed of the nodes that the lesson's command names must pay off."""
    lab, options, *_ = next(rows_of(text))
    for seed in SEEDS:
        words = [lab, *options, *(["--seed", str(seed)] if seed > 1 else [])]
        for point in bench(*words):
            size = ["--nodes", str(point["nodes"]), "--clients", str(point["clients"])]
            name = shlex.join(words + size)
            if lab == "raft-kv" and point["clients"] > 1:
                tally.check(f"{name}: names the leader", point["bottlenecks"] == [leader_of(point)], json.dumps(point))
            if not point["bottlenecks"]:
                continue
            faults = [f"--fault=slow {node} 0.125ms" for node in point["bottlenecks"]]
            faster, = bench(*words, *size, *faults, *([] if SOAK else ["--for", "300ms"]))
            gain = faster["requests_per_second"] / point["requests_per_second"]
            tally.check(f"{name}: faster bottlenecks gain {gain:.2f}", gain >= CLEAR_GAIN, str(point["bottlenecks"]))


def leader_of(point):
    """Only a Raft leader spends time on sending entries."""
    activities = [(one["activity"], one.get("type")) for one in point["busiest"]["activities"]]
    return point["busiest"]["node"] if ("sending", "append_entries") in activities else None


def check_section(text, language):
    words = len(re.findall(r"\S*\w\S*", text))
    tally.check(f"the section has fewer than {WORDS_MAX} words", words < WORDS_MAX, str(words))
    if language == "python":
        check_bottlenecks(text)
    for lab, options, measure, stated in rows_of(text):
        if not (ROOT / "solutions" / lab / language).is_dir():
            continue
        name, points = shlex.join([lab, *options]), bench(lab, *options, *reference(lab, language))
        if language == "python":
            check_row(name, points, measure, stated, is_rounded_to)
        elif measure == "p99 ms":
            check_row(name, points, measure, stated, is_same_tail)
        elif (lab, language) not in BATCHING or "100%" in options:
            check_row(name, points, measure, stated, lambda measured, figure: is_close(measured, float(figure)))
        elif measure == "req/s":
            tally.check(name, BATCHING[lab, language](points, list(map(float, stated))), json.dumps(points))


def check_foundations():
    text = " ".join((ROOT / "stages/01-foundations/README.md").read_text().split())
    for pattern, options in (r"serve ([\d.]+) times as many", ()), (r"drops to ([\d.]+),", ("--hot", "50%")):
        one, *_, sixteen = map(MEASURES["req/s"], bench("shard", "--nodes", "1,2,4,16", *options))
        factor = sixteen / one
        tally.check(f"stage 1: {pattern}", is_rounded_to(factor, re.search(pattern, text)[1]), str(factor))


def check_capstone():
    workspace = pathlib.Path(FOLDER.name, "capstone")
    subprocess.run([DLAB, "new", workspace], stdout=subprocess.DEVNULL, check=True)
    subprocess.run([DLAB, "new-lab", "shop"], cwd=workspace, stdout=subprocess.DEVNULL, check=True)
    node = "--no-reference", "--", sys.executable, "labs/shop/solution/python/tickets.py"
    for lab, options, measure, stated in rows_of((ROOT / "stages/08-real-world/capstone/design.md").read_text()):
        check_row("capstone", bench(lab, *options, *node, cwd=workspace), measure, stated, is_rounded_to)


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--language", choices=("python", "c", "go"), default="python")
    parser.add_argument("pages", nargs="*")
    options = parser.parse_args()
    checks = {"foundations": check_foundations, "capstone": check_capstone} if options.language == "python" else {}
    for guide in sorted(ROOT.glob("stages/*/*/guide.md")):
        section = re.search(r"^## How fast is it\?\n(.*?)^## ", guide.read_text(), re.M | re.S)
        if section:
            checks[guide.parent.name] = functools.partial(check_section, section[1], options.language)
    for page in options.pages or checks:
        checks[page]()
    tally.finish()


if __name__ == "__main__":
    main()
