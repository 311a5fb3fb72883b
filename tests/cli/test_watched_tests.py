#!/usr/bin/env python3
"""`--watch` in a real terminal: which run the dashboard shows, and what it says of it."""
import contextlib
import sys
from pathlib import Path

from harness import ROOT, dlab, tally
from learner_fixtures import ENV
from test_demo_pace import Screen, attempt

# Each test fails, and all but the first wait until the file `go` exists.
NODE = """import json, os, sys, time
first = not os.path.exists("started")
open("started", "w").close()
while not first and not os.path.exists("go"):
    time.sleep(0.05)
for line in sys.stdin:
    msg = json.loads(line)
    body = {"type": msg["body"]["type"] + "_ok", "in_reply_to": msg["body"].get("msg_id"), "echo": "wrong"}
    print(json.dumps({"src": msg["dest"], "dest": msg["src"], "body": body}), flush=True)
"""
REFERENCE = (sys.executable, str(ROOT / "solutions/echo/python/echo.py"))


def watch_two_failures(folder):
    Path(folder, "node.py").write_text(NODE)
    return contextlib.closing(Screen(folder, "echo", "--watch", "-f", "proc", "-j", "1", "-t", "one",
                                     "-t", "three-nodes", "--", sys.executable, "node.py", command="test"))


def a_paused_failure_stays(folder):
    with watch_two_failures(folder) as screen:
        screen.wait(r"\A echo one .*FOLLOWING +failed")
        screen.press("2", "g")
        screen.wait(r"\A echo one .* 0\.000 s .*PAUSED")
        Path(folder, "go").touch()
        screen.wait(r"\A echo one .* 0\.000 s", "F shows it")
        screen.press("F")
        screen.wait(r"\A echo one ", r"a test failed\. Press", "expected ")


def the_runs_of_other_processes_are_not_shown(folder):
    with watch_two_failures(folder) as screen:
        screen.wait(r"\A echo one .*failed")
        dlab("test", "unique-ids", "-x", "-j", "1", "--", *REFERENCE, cwd=folder, env=ENV, status=1)
        Path(folder, "go").touch()
        screen.wait(r"\A echo one ", r"a test failed\. Press", "expected ")


def a_live_run_is_not_called_a_test(folder):
    with contextlib.closing(Screen(folder, "--watch", "-f", "sim", "--", *REFERENCE, command="run")) as screen:
        screen.wait("LIVE")
        screen.press("6")
        # The view has a verdict's fields only until the run reports its checks.
        assert "still running" not in screen.wait("verdict +[a-z]|No rules are checked")
        screen.wait("No rules are checked")


def a_live_run_refuses_a_file_of_the_users(folder):
    Path(folder, "run.db").write_text("mine")
    with contextlib.closing(Screen(folder, "--watch", "--store", "run.db", "--", *REFERENCE, command="run")) as screen:
        screen.wait("takes no --store", "status=2")
    assert Path(folder, "run.db").read_text() == "mine"


if __name__ == "__main__":
    for test in (a_paused_failure_stays, the_runs_of_other_processes_are_not_shown, a_live_run_is_not_called_a_test,
                 a_live_run_refuses_a_file_of_the_users):
        attempt(test)
    tally.finish()
