#!/usr/bin/env python3
"""The lesson screen's key c, in a real terminal: `test_own_cluster.py [LAB...]`.

It must start the untouched starter of every lab. A few experiments check the keys and colours here, and
labs/experiments.py plays all of them.
"""
import re
import sys
import tempfile
from pathlib import Path

sys.path.insert(1, str(Path(__file__).resolve().parents[1] / "labs"))
from harness import DLAB, dlab, tally  # noqa: E402
from learner_fixtures import ENV  # noqa: E402
from tiers import lab_ids  # noqa: E402
from tmux_terminal import Terminal  # noqa: E402
from walk_files import read  # noqa: E402

# The lab, the part's index, the node of its walk or None for the starter, the final screen.
EXPERIMENTS = [
    ("cap", 0, "1-primary", r"\n Only an error.*isolated n3 +error"),
    ("cap", 0, None, r"finished node. Step 1 .*0  \(expected: 2\).*▶ wrong: 0.*· value=0"),
    ("exactly-once", 2, "2-lives", r"lesson's design.*Step 1 .*\(expected: growing\).*n2  █(·+█){7}"),
    ("replication", 1, "2-session", r"\n Only after.*read key=1 token=1"),
    ("shard", 1, "2-ring", r"\n No\. .*Which node has each key.*\n n4 [ -]+new"),
]


def start_cluster(terminal, work, lab, part_index=0, size=(120, 35)):
    terminal.start(work, [DLAB], *size)
    terminal.wait("Lesson")
    terminal.press(f":lesson {lab}\r" + "]" * part_index, "c")
    screen = terminal.wait(r"These nodes run .*Time is paused|\n ✗ .*\n.*\? keys")
    assert "Time is paused" in screen.status, screen.text
    return screen


def carry_out(terminal, actions):
    for number in range(1, actions + 1):
        terminal.wait(f"action {number} of {actions}")
        terminal.press("x")
        screen = terminal.wait(f"action {number + 1} of|the last action")
        assert not screen.status.startswith("✗"), screen.text


def leave(terminal):
    terminal.press("q")
    terminal.wait("Lesson .*Result")
    terminal.press("Q")
    terminal.wait("status=0")


def events_of_run(work):
    run = max((work / ".dlab/runs").glob("free.live-*.db"), key=lambda path: path.stat().st_mtime)
    return dlab("open", run, "--plain", cwd=work, env={**ENV, "COLUMNS": "400"})


def the_starter_runs(terminal, work, lab):
    start_cluster(terminal, work, lab, size=(80, 24))
    terminal.press("Space")
    terminal.wait(lambda screen: screen.has("playing") and screen.time > 0.05, "time to pass")
    leave(terminal)
    assert not re.search(r"Traceback|exited", events_of_run(work))


def the_experiment_ends(terminal, work, lab, index, node, pattern):
    starter, walk = read(lab)
    (work / lab / f"{lab}.py").write_text(walk[node] if node else starter)
    actions = int(re.search(r"action 1 of (\d+)", start_cluster(terminal, work, lab, index).text)[1])
    carry_out(terminal, actions)
    terminal.press("x")
    terminal.wait("(?s)" + pattern)
    leave(terminal)


def the_storm_has_no_optional_part(terminal, work):
    terminal.start(work, [DLAB])
    terminal.wait("Lesson")
    terminal.press(":lesson mapreduce\r" + "]" * 5)
    screen = terminal.wait(r"(?s)final test.*The protocol on one page")
    assert not screen.has("long tasks"), screen.text


def main():
    with tempfile.TemporaryDirectory() as scratch:
        work, terminal = Path(scratch) / "workspace", Terminal(Path(scratch) / "socket")
        dlab("new", work, env=ENV)
        try:
            for lab in sys.argv[1:] or lab_ids():
                tally.attempt(f"{lab}: the starter", the_starter_runs, terminal, work, lab)
                for row in (row for row in EXPERIMENTS if row[0] == lab):
                    tally.attempt(f"the experiment {row[:4]}", the_experiment_ends, terminal, work, *row)
            tally.attempt("mapreduce: the text of the storm", the_storm_has_no_optional_part, terminal, work)
        finally:
            terminal.close()
    tally.finish()


if __name__ == "__main__":
    main()
