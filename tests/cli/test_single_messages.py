#!/usr/bin/env python3
"""Faults on one message: in `dlab run`, in scenario tests, and in storms with their run files."""
import json
import pathlib
import re
import subprocess
import sys

from harness import ROOT, dlab, run_functions

ONE_MESSAGE = ("lose ", "hold ", "release ", "redeliver ")


def lines_of(script):
    return script.replace("; ", "\n")


def python_reference(lab):
    return ["--", sys.executable, ROOT / "solutions" / lab / "python" / f"{lab}.py"]


def events(path):
    return [json.loads(line) for line in dlab("export", path, "--as", "json").splitlines()]


def faults(run):
    return [event["text"] for event in run if event["kind"] == "fault"]


def test_run():
    script = ("hold n2 > n1 apply until released; lose n1 > n2 apply_ok; send n2 add delta=1; go 20; state; "
              "release n2 > n1; go 20; state; redeliver n2 > n1 apply; go 20; redeliver n2 > n1 vote; hold n1 > n2")
    out = dlab("run", "-f", "sim", "-n", 2, "--store", "run.db", *python_reference("exactly-once"), status=2,
               typed=lines_of(script))
    # Both are from the first `state`.
    assert listed(out) == ["hold n2 > n1 apply until released", "lose n1 > n2 apply_ok (waiting)"], out
    assert re.search(r"0\.020 n2 +> n1 +apply .*apply_ok +lost.*0\.040 n2 +> n1 +apply [^\n]*duplicate", out, re.S), out
    assert "nothing to redeliver" in out and "hold: say how long" in out, out


def listed(out):
    return [line.strip() for line in out.splitlines() if line.startswith(("  hold", "  lose"))]


def test_a_fault_on_a_type_lasts():
    script = ("lose n1 n2 every apply_ok; hold n1 > n2 every get_ok; lose n1 > n2 every apply_ok; send n2 add delta=1; "
              "go 700; state; release n1 > n2 apply_ok; go 700; state; heal; state")
    for fabric in ("sim", "proc"):
        out = dlab("run", "-f", fabric, "-n", 2, "--store", f"{fabric}.db", *python_reference("exactly-once"),
                   typed=lines_of(script))
        assert listed(out) == ["lose n1 > n2 every apply_ok"] + 2 * ["hold n1 > n2 every get_ok"], out
        assert "already have this setting" in out, out
        assert re.search(r"(apply_ok [^\n]*lost.*){2}release n1 > n2 apply_ok.*add_ok", out, re.S), out
        assert "hold n1 > n2 every get_ok" in faults(events(f"{fabric}.db"))


def scenario(lab, nodes, lines, node=None):
    head = f"scenario: 1\ntitle: one message\nlab: {lab}\nnodes: {nodes}\nrate: 10\nduration: 1s\n\n"
    pathlib.Path("one.scenario").write_text(head + lines.replace("; ", "\n") + "\n")
    return ["test", lab, "--scenario", "one.scenario", "--keep", *(node or python_reference(lab))]


def test_scenario_ends_with_every_message_released():
    dlab(*scenario("broadcast", 3, "hold n1 > n2 until released; lose n2 > n3; go 500ms; redeliver n2 > n1"))
    run = events(next(pathlib.Path(".dlab/runs").glob("*.db")))
    assert [text for text in faults(run) if text.startswith(ONE_MESSAGE)] == [
        "hold n1 > n2 until released", "lose n2 > n3", "redeliver n2 > n1", "release * > *"], faults(run)


def test_scenario_stays_in_the_fault_model():
    for lab, nodes, line, reason in [("shard", 4, "redeliver n1 > n2", "does not ask nodes to survive"),
                                     ("snapshot", 3, "lose n1 > n2", "does not ask nodes to survive"),
                                     ("election", 3, "hold n1 > n2 for 1s", "does not ask nodes to survive"),
                                     ("snapshot", 3, "lose n1 > n2 every marker", "does not ask nodes to survive"),
                                     ("election", 3, "hold n1 > n2 every ok", "does not ask nodes to survive"),
                                     ("txn", 3, "redeliver n1 > *", "only to nodes")]:
        assert reason in " ".join(dlab(*scenario(lab, nodes, line), status=2).split()), lab


def test_a_failure_names_the_message_and_shrinks():
    node = ["--", sys.executable, ROOT / "tests/wrong/exactly-once/retry_without_key.py"]
    script = "hold n1 > n3 get_ok for 5ms; go 600ms; redeliver nodes > n1 apply number 1"
    verdict = " ".join(dlab(*scenario("exactly-once", 3, script, ["-v", *node]), status=1).split())
    assert re.search(r"depends on this \(a rerun without 1 other fault fails too\): - the apply message "
                     r"that n\d sent to n1 "
                     r"at 0\.\d+ s was redelivered at 0\.600 s", verdict), verdict
    small = dlab("shrink", "-j", 1, next(pathlib.Path(".dlab/runs").glob("*.db")))
    assert "redeliver nodes > n1 apply number 1" in small and "hold n1" not in small, small


def test_a_failure_names_the_lasting_fault_and_shrinks():
    node = ["-v", "--", sys.executable, ROOT / "tests/wrong/exactly-once/retry_without_key.py"]
    script = "hold n2 > n3 every get_ok; lose n1 every apply_ok; go 300ms; release n1 apply_ok"
    verdict = " ".join(dlab(*scenario("exactly-once", 3, script, node), status=1).split())
    assert "lost messages from 0.000 s to 0.300 s (lose n1 > * every apply_ok)" in verdict, verdict
    path = next(pathlib.Path(".dlab/runs").glob("*.db"))
    assert "the same run again" in dlab("replay", path, "--again")
    small = dlab("shrink", "-j", 1, path)
    assert "lose n1 > * every apply_ok" in small and "hold n2" not in small, small


def storm_faults(lab, seeds=12):
    subprocess.run(["cc", "-I", ROOT / "core/sdk/c", "-o", "node", *(ROOT / "solutions" / lab / "c").glob("*.c")],
                   check=True)
    dlab("test", lab, "-t", "storm", "--seeds", seeds, "--keep", "--", "./node")
    return {path: faults(events(path)) for path in pathlib.Path(".dlab/runs").glob(f"{lab}.*.db")}


def kinds(texts):
    return {text.split()[0] for text in texts}


def test_storms_follow_the_fault_model():
    found = kinds(text for texts in storm_faults("sidecar").values() for text in texts)
    assert found & {"hold", "redeliver"} == {"hold"}, found  # its network never duplicates a message


def test_a_storm_repeats_from_its_run_file():
    runs = storm_faults("cache", seeds=40)  # few runs have all three kinds
    assert any(re.match(r"hold lin-kv > n", text) for texts in runs.values() for text in texts)
    path = next(path for path, texts in sorted(runs.items()) if {"hold", "release", "redeliver"} <= kinds(texts))
    shown = dlab("replay", path)
    assert all(text in shown for text in runs[path] if text.startswith(ONE_MESSAGE))
    assert "the same run again" in dlab("replay", path, "--again")


if __name__ == "__main__":
    run_functions([(test,) for name, test in globals().items() if name.startswith("test_")])
