#!/usr/bin/env python3
"""Nodes that use a JSON library instead of an SDK pass a lab, and fail it with the right rule once they have a mistake.

usage: libraries.py [WORD...]
"""
import json
import pathlib
import sys
from typing import NamedTuple

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1]))
from harness import ROOT, dlab, run, run_functions

GSON = "/usr/share/java/gson.jar"


class Node(NamedTuple):
    file: str
    build: str
    command: str
    tests: str       # a lab, and options that select its tests
    mistake: tuple   # source text and its replacement
    caught_by: str   # a test
    rule: str


NODES = {
    "go": Node("lamport.go", "go build -o node lamport.go", "./node", "lamport",
               ("\ttick(msg.Body.Time)\n", "\ttick(0)\n"), "count-two", "clock condition"),
    "gson": Node("RaftElection.java", f"javac -cp {GSON} RaftElection.java",
                 f"java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp {GSON}:. RaftElection", "raft -t elect",
                 (" && (vote == null || vote.equals(src))", ""), "elect-many", "one vote"),
    "php": Node("vector.php", "php -n -l vector.php", "php -n vector.php", "vector",
                ("self::merge($this->clock, $received)", "$received + $this->clock"), "count-odd", "clock condition"),
}


def grade(node, source, options, status):
    pathlib.Path(node.file).write_text(source)
    run(*node.build.split())
    dlab(f"test {options} -j 1 --seed 1 --json report.json -- {node.command}", status=status)
    return [one for test in json.loads(pathlib.Path("report.json").read_text())["tests"] for one in test["runs"]]


def source_of(node):
    return (ROOT / "tests/forms/nodes" / node.file).read_text()


def check_passes(name):
    node = NODES[name]
    runs = grade(node, source_of(node), node.tests, status=0)
    skipped = [one["skipped"] for one in runs if one.get("skipped")]
    assert runs and not skipped, skipped


def check_mistake(name):
    node = NODES[name]
    assert source_of(node).count(node.mistake[0]) == 1
    options = f"{node.tests.split()[0]} -t {node.caught_by} --seeds 10 -x"
    failure = grade(node, source_of(node).replace(*node.mistake), options, status=1)[-1]
    assert node.rule in failure["rule"].lower(), failure["rule"]


run_functions((check, name) for name in NODES for check in (check_passes, check_mistake))
