#!/usr/bin/env python3
"""Same seed, same trace: for the solutions in C, Python and Go, run after run, with one worker and with two; another seed,
another trace. And who breaks it is named: a thread, a clock, chance without the seed.

usage: run.py [--seeds N] [--long]      --long or DLAB_SOAK=1: 100 seeds; 5 otherwise
"""
import argparse
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1]))
from harness import ROOT, SOAK, dlab, tally

LABS = [("echo", "three-nodes"), ("exactly-once", "crash"), ("broadcast", "loss")]
LABS += [("unique-ids", "restart")] if SOAK else []  # restarts again, with over 66,000 requests in each run
LIMIT_S = 3600 if SOAK else 900

NODE = """
import json, os, random, sys, threading, time
def say(dest, body): os.write(1, (json.dumps({"dest": dest, "body": body}) + "\\n").encode())
def echo(m, **more):
    say(m["src"], {"type": "echo_ok", "in_reply_to": m["body"]["msg_id"], "echo": m["body"]["echo"], **more})
for line in sys.stdin:
    m = json.loads(line)
    if m["body"]["type"] == "init":
        say(m["src"], {"type": "init_ok", "in_reply_to": 1})
        BEGIN
    else:
        ANSWER
    say("dlab", {"type": "done"})
"""

# What a node does wrong: at its start, for an answer, the words by which it is named, and the options.
CULPRITS = [
    ("the clock in an answer", "pass", "echo(m, at=time.time())", "same seed, same run.*clock", ["--check-determinism"]),
    ("chance without the seed", "pass", "echo(m, dice=random.random())", "same seed, same run.*random", ["--check-determinism"]),
    ("a thread that answers", "pass", "threading.Timer(0.02, echo, [m]).start()", "n1 wrote after \"done\".*thread", []),
    ("a thread that chatters", "threading.Thread(target=lambda: [(time.sleep(0.001), say('c1', {'type': 'hello'})) for _ in iter(int, 1)],"
     " daemon=True).start()", "time.sleep(0.01); echo(m)", "(n1 wrote after \"done\"|same seed, same run).*thread",
     ["--check-determinism"]), # its lines may all fall into steps: seen at the end, when the node is given a moment
]


def build(lab, language, folder):
    """The node's command, and why there is none."""
    source = ROOT / "solutions" / lab / language
    if language == "python":
        return [sys.executable, str(next(source.glob("*.py")))], ""
    binary = folder / f"{lab}-{language}"
    words = ["cc", "-O2", "-I", ROOT / "core/sdk/c", "-o", binary, *source.glob("*.c"), "-lpthread"] if language == "c" \
        else ["go", "build", "-o", binary, "."]
    try:
        done = subprocess.run([str(w) for w in words], cwd=source, capture_output=True, text=True, check=False,
                              env={**os.environ, "GOFLAGS": "-mod=mod", "GOPROXY": "off"})
    except FileNotFoundError as missing:
        return None, f"{missing.filename} is not installed"
    return ([str(binary)], "") if done.returncode == 0 else (None, done.stderr)


def runs_of(folder, lab, test, node, *options):
    out = folder / "result.json"
    text = dlab("test", lab, "-t", test, "--json", out, *options, "--", *node, cwd=folder, status=None, timeout=LIMIT_S)
    return json.loads(out.read_text())["tests"][0]["runs"], text


def hashes(*args):
    runs, text = runs_of(*args)
    return {r["seed"]: (r["hash"], r["events"], r["verdict"]) for r in runs}, text


def check_solution(folder, lab, test, language, seeds):
    title = f"{lab}/{test} in {language}, {seeds} seeds"
    node, why = build(lab, language, folder)
    if not node:
        (tally.skip if "not installed" in why else lambda t, w: tally.check(t, False, w))(title, why)
        return
    one, text = hashes(folder, lab, test, node, "--seeds", str(seeds), "-j", "1")
    two, _ = hashes(folder, lab, test, node, "--seeds", str(seeds), "-j", "2")
    passed = len(one) == seeds and all(r[2] == "passed" for r in one.values())
    tally.check(f"{title}: all pass", passed, text[-2000:])
    differ = [s for s in one if one[s] != two.get(s)]
    tally.check(f"{title}: one worker and two give the same traces", not differ,
                "\n".join(f"{s}: {one[s]} {two.get(s)}" for s in differ[:5]))
    tally.check(f"{title}: each seed has a trace of its own", len({r[0] for r in one.values()}) == seeds, str(one)[:500])


def check_culprit(folder, title, begin, answer, seen, options):
    path = folder / "culprit.py"
    path.write_text(NODE.replace("BEGIN", begin).replace("ANSWER", answer))
    runs, text = runs_of(folder, "echo", "one" if options else "ids-out-of-order", [sys.executable, str(path)],
                         "--no-shrink", *options)
    tally.check(f"{title} is named", runs[0]["verdict"] == "failed" and bool(re.search(seen, " ".join(text.split()))),
                text[-2000:])


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--seeds", type=int, default=5)
    parser.add_argument("--long", action="store_true")
    options = parser.parse_args()
    seeds = 100 if options.long or SOAK else options.seeds
    with tempfile.TemporaryDirectory(prefix="determinism-") as name:
        folder = pathlib.Path(name)
        for lab, test in LABS:
            for language in ("c", "python", "go"):
                check_solution(folder, lab, test, language, seeds)
        for culprit in CULPRITS:
            check_culprit(folder, *culprit)
    tally.finish()


if __name__ == "__main__":
    main()
