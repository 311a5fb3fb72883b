"""The time to start five services with `dlab run --compose`, against `docker compose up --detach`.

Each service publishes a port, and its image exists. Both times end once every service has been started, and neither
includes the cleanup. The two take turns, and the medians are compared.
"""
import json
import os
import statistics
import subprocess
import sys
import time

from part_docker import has_engine
from timing import DLAB, ROOT, TINY

GOAL = 2
SERVICES, TIMES = 5, 5
IMAGE = "debian:bookworm-slim"


def find_compose():
    """In a process of its own, because the tests' harness changes the environment."""
    script = "import engine, json, os; print(json.dumps([engine.find_compose(), os.environ['PATH']]))"
    return json.loads(subprocess.check_output([sys.executable, "-c", script], cwd=ROOT / "tests/docker"))


def time_compose(compose, **where):
    began = time.monotonic()
    try:
        subprocess.run([*compose, "up", "--detach"], capture_output=True, check=True, **where)
        return time.monotonic() - began
    finally:
        subprocess.run([*compose, "down", "--timeout", "0"], capture_output=True, check=True, **where)


def time_dlab(**where):
    began = time.monotonic()
    with subprocess.Popen([DLAB, "run", "--compose"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True,
                          **where) as dlab:
        has_started = any("The project has started" in line for line in dlab.stdout)
        took = time.monotonic() - began
        dlab.communicate()
    if not has_started:
        sys.exit("bench: the Compose project did not start")
    return took


def run(report, folder):
    what = f"starting {SERVICES} services, against docker compose up"
    compose, path = (None, None) if TINY or not has_engine() else find_compose()
    if not compose:
        report.line(what, "not measured: it needs a Docker engine, Compose 2 and a full benchmark")
        return
    service = {"image": IMAGE, "command": ["sleep", "infinity"], "ports": ["127.0.0.1::8000"]}
    project = {"name": f"dlab-bench-{os.getpid()}", "services": {f"s{i}": service for i in range(SERVICES)}}
    (folder / "compose.yaml").write_text(json.dumps(project))
    where = {"cwd": folder, "env": {**os.environ, "PATH": path}}
    time_dlab(**where)  # this one builds the agent's image, if that is needed
    pairs = [(time_dlab(**where), time_compose(compose, **where)) for _ in range(TIMES)]
    ours, theirs = map(statistics.median, zip(*pairs))
    report.at_most(what, ours / theirs, GOAL, f"{ours:.2f} s against {theirs:.2f} s: {ours / theirs:.2f} times")
