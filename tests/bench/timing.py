"""What the parts that time `dlab test` share."""
import json
import os
import resource
import subprocess
import sys
import time
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).resolve().parents[2]
BUILD = Path(os.environ.get("BUILD", "build")).resolve()
DLAB = BUILD / "dlab"
TINY = bool(os.environ.get("BENCH_TINY"))


class Timing(NamedTuple):
    seconds: float
    cpu_seconds: float
    runs: int


def on_two_cores():
    os.sched_setaffinity(0, sorted(os.sched_getaffinity(0))[:2])


def cpu_seconds():
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime


def time_test(dlab, lab, options, node, folder, **variables):
    """Python may cache compiled modules, as it does for a learner."""
    env = {name: value for name, value in os.environ.items() if not name.startswith("PYTHON")} | variables
    began, cpu = time.monotonic(), cpu_seconds()
    done = subprocess.run([dlab, "test", lab, *options, "--json", "report.json", "--", *node], cwd=folder, env=env,
                          capture_output=True, text=True, preexec_fn=on_two_cores)
    seconds, cpu = time.monotonic() - began, cpu_seconds() - cpu
    if done.returncode != 0:
        sys.exit(f"bench: the reference solution of {lab} failed\n{done.stdout}{done.stderr}")
    tests = json.loads((folder / "report.json").read_text())["tests"]
    return Timing(seconds, cpu, sum(len(test["runs"]) for test in tests))


def chosen_labs(dlab):
    """The rows of `dlab list --json`: all, or those that BENCH_LABS names."""
    labs = json.loads(subprocess.check_output([dlab, "list", "--json"]))["labs"]
    wanted = os.environ.get("BENCH_LABS", "echo" if TINY else "").split()
    return [lab for lab in labs if not wanted or lab["id"] in wanted]


def c_node(root, lab, folder):
    sources = sorted((root / "solutions" / lab / "c").glob("*.c"))
    subprocess.run(["cc", "-O2", "-I", root / "core/sdk/c", "-o", folder / lab, *sources, "-lm", "-lpthread"],
                   check=True)
    return [folder / lab]


def python_node(root, lab):
    return [sys.executable, min((root / "solutions" / lab / "python").glob("*.py"))]
