#!/usr/bin/env python3
"""Follows the "Use it" sections of the lessons and the capstone.

A section has one indented `dlab run` command. "Type `COMMAND`" in its text goes to dlab's prompt, and dlab starts again
after `quit`. A line "$ COMMAND" goes to a shell, and each reply must have the fields of the line below it.
"""
import argparse
import json
import re
import shlex
import sys
import tempfile
import time
from pathlib import Path

sys.path[1:1] = [str(Path(__file__).resolve().parents[1] / folder) for folder in ("", "labs")]
from harness import ROOT, SOAK, dlab, run, tally
from lab import Lab
from serving import Server
from soak import nodes_of

LABS = "shard", "quorum", "raft-kv", "two-phase-commit", "mapreduce", "kafka", "chat"
STEP = re.compile(r"\b[Tt]ype\s`(?P<typed>[^`]+)`|^\$ (?P<shell>.+)\n(?P<reply>.+)", re.M)
REPEATABLE = re.compile(r"/(read|get|poll)\b|seq=")
ACCUSATION = re.compile(r"Rule broken.*\n(?!.*r \+ w = 2)")  # the lesson of quorum invites a stale read
ATTEMPTS = 100


def section_of(page):
    return re.search(r"^## Use it\n(.*?)(?=^## |\Z)", page.read_text(), re.M | re.S)[1]


def read_reply(line):
    """Correct nodes differ in the order of siblings, and in the offsets of messages."""
    reply = json.loads(line)
    reply.get("values", []).sort()
    for key, pairs in reply.get("msgs", {}).items():
        reply["msgs"][key] = [message for _, message in pairs]
    return reply


def has_fields(line, expected):
    reply = read_reply(line)
    return all(reply.get(name) == value for name, value in expected.items())


def check_command(server, command, printed):
    expected = read_reply(printed.replace(", ...", ""))
    for _ in range(ATTEMPTS if REPEATABLE.search(command) else 1):
        replies = run("sh", "-c", command.replace(":8400", f":{server.port}"), env={"no_proxy": "*"}).stdout
        if replies and all(has_fields(line, expected) for line in replies.splitlines()):
            return
        time.sleep(0.2)
    raise AssertionError(f"{command}\nexpected {printed}\nbut got {replies[:500]}\n{server.output[-2000:]}")


def follow(section, folder, *more_words):
    words = shlex.split(re.search(r"^    dlab run (.*)", section, re.M)[1])
    steps = list(STEP.finditer(section))
    assert "--serve" in words and any(step["typed"] for step in steps) and any(step["shell"] for step in steps)
    while steps:
        with Server(folder, *words, *more_words) as server:
            while steps and (step := steps.pop(0))["typed"] != "quit":
                if step["typed"]:
                    server.type(step["typed"])
                else:
                    check_command(server, step["shell"], step["reply"])
            server.type()
        assert not ACCUSATION.search(server.output) and server.process.returncode == 0, server.output[-3000:]


def follow_lesson(lab, language, source, fabric):
    page, = ROOT.glob(f"stages/*/{lab.id}/guide.md")
    command, complaints = lab.build(language, source)
    assert not complaints, complaints
    with tempfile.TemporaryDirectory() as folder:
        Path(folder).chmod(0o755)  # for the containers
        Path(folder, "book.txt").write_text(page.read_text())
        follow(section_of(page), folder, "--fabric", fabric, "--", *command)


def follow_capstone(fabric):
    with tempfile.TemporaryDirectory() as folder:
        dlab("new work --lang python", cwd=folder)
        work = Path(folder, "work")
        dlab("new-lab shop", cwd=work)
        solution, = work.glob("labs/shop/solution/python/*.py")
        dlab("next shop", cwd=work)
        (work / "shop/shop.py").write_text(solution.read_text())
        follow(section_of(ROOT / "stages/manual/capstone.md"), work, "--fabric", fabric)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("labs", nargs="*", default=[*LABS, "capstone"])
    parser.add_argument("-f", "--fabric", default="sim")
    parser.add_argument("--all-nodes", action="store_true", default=SOAK, help="not only the C references")
    options = parser.parse_args()
    for lab in (Lab(row) for row in json.loads(dlab("list --json").stdout)["labs"] if row["id"] in options.labs):
        nodes = [node for *node, only_part in nodes_of(lab) if not only_part]
        for name, language, source in nodes if options.all_nodes and options.fabric != "docker" else nodes[:1]:
            tally.attempt(name, follow_lesson, lab, language, source, options.fabric)
    if "capstone" in options.labs:
        tally.attempt("capstone", follow_capstone, options.fabric)
    tally.finish()


if __name__ == "__main__":
    main()
