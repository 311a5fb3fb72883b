"""Against release 0.6.0: the processor time that a Python learner waits for in `dlab watch`, from the last save of a
lab to the next lab, and from a save to the same verdict of a late Raft test. BENCH_BASELINE is as for part_verdicts."""
import contextlib
import ctypes
import os
import pty
import re
import shutil
import sqlite3
import subprocess
import sys
from pathlib import Path

from part_verdicts import baseline_tree, has_baseline, program
from timing import ROOT, TINY, chosen_labs, cpu_seconds

BASELINE = "1f8711c4"
STORMS_GOAL, FAILURE_GOAL = 0.2, 0.3
PR_SET_CHILD_SUBREAPER = 36
PASSED = r'(Part "\w+" of|The lab) \w+ passed'
LATE_FAILURES = ("resends_after_reordering", "match_is_last_index", "snapshot_forgets_last_term")


def workspace(tree, folder, lab, node, is_open):
    """All tests of the lab have passed, except for those that are open."""
    shutil.rmtree(folder, ignore_errors=True)
    subprocess.run([program(tree), "new", folder, "--main-path"], check=True, capture_output=True)
    subprocess.run([program(tree), "test", lab, "-x", "-j1"], cwd=folder, capture_output=True)
    tests = next(row["tests"] for row in chosen_labs(program(tree)) if row["id"] == lab)
    with contextlib.closing(sqlite3.connect(folder / ".dlab/progress.db")) as db, db:
        db.executescript("DELETE FROM tests; DELETE FROM violations")
        db.executemany("INSERT INTO tests VALUES(?, ?, 1, 1, 1, 'PASS', '', 1, 1)",
                       [(lab, test["id"]) for test in tests if not is_open(test, tests)])
    (folder / lab / f"{lab}.py").write_text(node)


def watch(tree, folder, lab, last_text):
    """The processor seconds until that text is on the screen, and those of them that came before the storms."""
    terminal, its_end = pty.openpty()
    env = {name: value for name, value in os.environ.items() if not name.startswith("PYTHON")} | {"TERM": "xterm"}
    began, before_storms, screen = cpu_seconds(), None, ""
    with subprocess.Popen([program(tree), "watch", lab], cwd=folder, env=env, stdin=its_end, stdout=its_end) as process:
        os.close(its_end)
        while not re.search(last_text, screen):
            screen = screen[-100:] + os.read(terminal, 1 << 16).decode(errors="replace")
            if before_storms is None and re.search("(Running|Rechecking) storm", screen):
                ticks = Path(f"/proc/{process.pid}/stat").read_text().split()[13:17]
                before_storms = sum(map(int, ticks)) / os.sysconf("SC_CLK_TCK")
        process.terminate()
    with contextlib.suppress(ChildProcessError):
        while True:
            os.wait()
    os.close(terminal)
    return cpu_seconds() - began, before_storms or 0


def next_lab(report, trees, folder, lab):
    times = []
    for tree in trees:
        node = (tree / f"solutions/{lab}/python/{lab}.py").read_text()
        workspace(tree, folder, lab, node, lambda test, tests: test["part"] == tests[-1]["part"])
        times.append(watch(tree, folder, lab, PASSED))
    (old, old_directed), (new, new_directed) = times
    ratio = (new - new_directed) / (old - old_directed)
    report.at_most(f"storms before the lab after {lab}", ratio, STORMS_GOAL,
                   f"{new - new_directed:.1f} s, were {old - old_directed:.1f} s: {ratio:.2f} times")
    report.line("  with the directed tests", f"{new:.1f} s, were {old:.1f} s")


def repeated_failure(report, trees, folder, name):
    times = []
    for tree in trees:
        path = tree / f"tests/wrong/raft/{name}.py"
        failing = re.match(r"# test: ([\w-]+)", path.read_text())[1]
        node = f"import runpy\nrunpy.run_path({str(path)!r}, run_name='__main__')\n"
        workspace(tree, folder, "raft", node, lambda test, _: test["id"] == failing)
        subprocess.run([program(tree), "test", "raft", "-t", failing], cwd=folder, capture_output=True)
        times.append(watch(tree, folder, "raft", "did not pass|no longer passes|" + PASSED)[0])
    old, new = times
    report.at_most(f"the same failure of {failing}", new / old, FAILURE_GOAL,
                   f"{new:.1f} s, was {old:.1f} s: {new / old:.2f} times")


def run(report, folder):
    if not has_baseline(BASELINE):
        report.line(f"waiting against {BASELINE}", "not measured: the commit is not in the git history")
        return
    if ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) != 0:
        sys.exit("bench: cannot count the time of interrupted tests")
    trees = (baseline_tree(folder, BASELINE), ROOT)
    for lab in ("echo",) if TINY else ("echo", "broadcast", "raft"):
        next_lab(report, trees, folder / "workspace", lab)
    for name in () if TINY else LATE_FAILURES:
        repeated_failure(report, trees, folder / "workspace", name)
