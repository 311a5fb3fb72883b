#!/usr/bin/env python3
"""A live run names the safety rules that a wrong node breaks, and never accuses a correct one.

tests/live/LAB/NODE.scenario is a saved run that breaks the wrong node tests/wrong/LAB/NODE.py. Its comment `# also:`
names further wrong nodes whose failed test is forked. A lab without live checks gives its reason in
tests/live/LAB/unchecked.txt. Each live check must be the one that catches the node of some scenario.
"""
import argparse
import contextlib
import json
import pathlib
import re
import sqlite3
import subprocess
import sys
import tempfile

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1]))
from harness import DLAB, ROOT, dlab, tally
from lab import Lab
from recorded_seeds import seed_of
from soak import nodes_of

EVENTS = "SELECT t, kind, src, dst, text FROM events ORDER BY seq"


def query(path, sql):
    with contextlib.closing(sqlite3.connect(path)) as db:
        return db.execute(sql).fetchall()


def report_of(path):
    return json.loads(dict(query(path, "SELECT key, value FROM meta"))["live_report"])


def rule_of(verdict):
    """The lesson's number for it, because one rule has several wordings."""
    return verdict["explanation"]["finding"].get("lesson_rule") or verdict["rule"]


def need_no_accusation(path, context):
    violation = report_of(path).get("violation")
    assert not violation or "assumption" in violation, f"{violation['rule']}: {violation['seen']}\n{context}"


def run_test(lab, command, folder, *options):
    job = lab.grade("live", command, *options, "--seeds", "1", "--keep", "--brief", "--no-shrink", cwd=folder)
    assert job.runs, job.text
    return job.runs


def fork_from_start(run, command, folder, first_command=""):
    """Plays the fork for as long as the test has lasted."""
    end_ms = query(folder / run["file"], "SELECT max(t) FROM events")[0][0] // 1000000 + 1
    done = subprocess.run([DLAB, "run", "--from", run["file"], "--at", "0", "--store", "fork.db", "--", *command],
                          input=f"{first_command}\ngo {end_ms}\n".encode(), stdout=subprocess.DEVNULL,
                          stderr=subprocess.PIPE, cwd=folder, timeout=600)
    assert done.returncode == 0, f"status {done.returncode} in a fork of {run['test']}: {done.stderr.decode()}"
    return folder / "fork.db"


# --- wrong nodes ---

def failed_test(lab, node, folder):
    test = re.match(r"# test: (\S+)", node.read_text())[1]
    run = run_test(lab, ["python3", node], folder, "-t", test, "--seed", str(seed_of(node)))[0]
    assert run["verdict"] == "failed", run
    return run


def a_fork_names_the_same_rule(lab, node, folder):
    run = failed_test(lab, node, folder)
    fork = fork_from_start(run, ["python3", node], folder)
    violation = report_of(fork)["violation"]
    assert (violation["rule"], violation["seen"]) == (run["rule"], run["seen"]), violation
    assert query(fork, EVENTS)[:violation["seq"]] == query(folder / run["file"], EVENTS)[:violation["seq"]]


def a_script_names_the_same_rule(lab, scenario, node, catchers, folder):
    """Both in a live run and as a test, which the reference passes. Adds the check that spoke to `catchers`."""
    expected = failed_test(lab, node, folder)
    output = dlab("demo", scenario, "--plain", "--", "python3", node, cwd=folder, env={"XDG_STATE_HOME": str(folder)})
    assert output.count("Rule broken") == 1 and "A correct node can" not in output, output[-3000:]
    catchers.add(report_of(next(folder.rglob("free.demo*.db")))["violation"]["check"])
    saved = run_test(lab, ["python3", node], folder, "--scenario", scenario)[0]
    assert saved["verdict"] == "failed" and saved["rule"] in output, saved
    assert rule_of(saved) == rule_of(expected) or saved["rule"] == expected["rule"], (saved["rule"], expected["rule"])
    correct = run_test(lab, correct_nodes(lab)[0], folder, "--scenario", scenario)[0]
    assert correct["verdict"] == "passed", correct


# --- correct nodes ---

def correct_nodes(lab):
    """The C reference first."""
    return [lab.build(language, source)[0] for _, language, source, part in nodes_of(lab)
            if not part and language != "go"]


def changed_forks_accuse_nothing(lab, every_test, applied, folder):
    """After any change the live checks speak, so they see all that the lab's tests do to a node."""
    command = correct_nodes(lab)[0]
    tests = [test["id"] for test in lab.tests] if every_test else lab.first_tests()
    change = "resume all" if lab.waits else "load off"
    for run in run_test(lab, command, folder, *(word for test in tests for word in ("-t", test))):
        fork = fork_from_start(run, command, folder, change)
        need_no_accusation(fork, f"a fork of {run['test']}")
        applied.update(check["rules"] for check in report_of(fork)["checks"])


def each_check_catches_a_node(applied, catchers, _folder):
    """An untouched fork does not count, because the test's own checks judge it."""
    assert applied and applied <= catchers, f"no scenario breaks {sorted(applied - catchers)}"


def says_that_it_checks_nothing(lab, folder):
    assert (ROOT / "tests/live" / lab.id / "unchecked.txt").read_text().strip()
    assert "No rules are checked" in dlab("run", lab.id, "--fabric", "sim", typed="state\n", cwd=folder)


def checks_of(lab, options):
    """Each is a name, a function and its arguments."""
    scenarios = sorted((ROOT / "tests/live" / lab.id).glob("*.scenario"))
    if not scenarios:
        yield "says that it checks nothing", says_that_it_checks_nothing, lab
        return
    applied, catchers = set(), set()
    for scenario in scenarios:
        others = " ".join(re.findall(r"^# also: (.*)", scenario.read_text(), re.M)).split()
        nodes = [ROOT / "tests/wrong" / lab.id / f"{name}.py" for name in (scenario.stem, *others)]
        yield f"a script breaks {scenario.stem}", a_script_names_the_same_rule, lab, scenario, nodes[0], catchers
        yield from ((f"a fork of {node.stem}", a_fork_names_the_same_rule, lab, node) for node in nodes)
    yield "changed forks of the reference", changed_forks_accuse_nothing, lab, options.all_tests, applied
    yield "each check catches a node", each_check_catches_a_node, applied, catchers


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--all-tests", action="store_true", help="fork every test, and not only each part's first")
    parser.add_argument("--only", default="", help="the checks whose name matches this pattern")
    parser.add_argument("labs", nargs="*")
    options = parser.parse_args()
    for row in json.loads(dlab("list", "--json").stdout)["labs"]:
        checks = checks_of(Lab(row), options) if row["id"] in (options.labs or [row["id"]]) else []
        for name, function, *arguments in checks:
            if re.search(options.only, name):
                with tempfile.TemporaryDirectory() as folder:
                    tally.attempt(f"{row['id']}: {name}", function, *arguments, pathlib.Path(folder))
    tally.finish()


if __name__ == "__main__":
    main()
