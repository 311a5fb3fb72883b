"""The CPU time of Python storms in the sandbox against the same storms outside it, and of storms with disk faults with
and without the fork server."""
import os
import shutil
import statistics
import subprocess

from timing import DLAB, ROOT, TINY, time_test

LABS = os.environ.get("BENCH_LABS", "echo" if TINY else "broadcast paxos raft lsm").split()
RUNS = int(os.environ.get("BENCH_RUNS", 2 if TINY else 500))
COLD_RUNS = 1 if TINY else min(RUNS, 50)
PYTHON = "/usr/bin/python3"  # the sandbox has it too


def workspace(folder, lab):
    """A node in the sandbox sees only its own folder."""
    work = folder / f"sandbox-{lab}"
    for source in (ROOT / "core/sdk/python", ROOT / "solutions" / lab / "python"):
        shutil.copytree(source, work, dirs_exist_ok=True, ignore=shutil.ignore_patterns("__pycache__"))
    return work


def storm_ms(work, lab, runs, *options):
    script = min((ROOT / "solutions" / lab / "python").glob("*.py")).name
    took = time_test(DLAB, lab, ["-t", "storm", "--seeds", str(runs), "-j", "1", *options], [PYTHON, script], work)
    return 1000 * took.cpu_seconds / took.runs


def has_sandbox(folder):
    done = subprocess.run([DLAB, "test", "echo", "-t", "one", "--box", "--", PYTHON, "echo.py"],
                          cwd=workspace(folder, "echo"), capture_output=True)
    return done.returncode == 0 and not done.stderr


def disk_faults(report, work):
    warm = storm_ms(work, "lsm", COLD_RUNS)
    os.environ["DLAB_FORK_SERVER"] = "0"
    try:
        cold = storm_ms(work, "lsm", COLD_RUNS)
    finally:
        del os.environ["DLAB_FORK_SERVER"]
    report.line("Python storm with disk faults, lsm",
                f"{warm:.0f} ms, {cold:.0f} with cold starts: {cold / warm:.1f} times")


def run(report, folder):
    if not os.path.exists(PYTHON) or not has_sandbox(folder):
        report.line("sandboxed Python storms", f"not measured: this needs the sandbox and {PYTHON}")
        return
    ratios = []
    for lab in LABS:
        work = workspace(folder, lab)
        plain, sandboxed = storm_ms(work, lab, RUNS), storm_ms(work, lab, RUNS, "--box")
        ratios.append(sandboxed / plain)
        report.line(f"sandboxed Python storm, {lab}",
                    f"{sandboxed:.0f} ms, {plain:.0f} outside: {ratios[-1]:.2f} times")
        if lab == "lsm":
            disk_faults(report, work)
    ratio = statistics.geometric_mean(ratios)
    report.at_most("sandboxed Python storms, geometric mean", ratio, 1.5, f"{ratio:.2f} times a plain one")
