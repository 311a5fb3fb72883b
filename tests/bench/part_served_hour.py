"""A simulated hour of raft-kv behind --serve, at 20 requests a second: half writes and half reads, on 100 keys. The
figures cover dlab, its checkers and the nodes. BENCH_LANGUAGE=python replaces the C reference."""
import http.client
import os
import re
import subprocess
from pathlib import Path

from http_load import served
from timing import ROOT, TINY, c_node, python_node

MINUTES, RATE, CLIENTS, KEYS = 2 if TINY else 60, 20, 4, 100
MEMORY_GOAL_MB, COST_GOAL = 1000, 2


def proc_file(pid, name):
    try:
        return Path(f"/proc/{pid}/{name}").read_text()
    except OSError:  # a checker that has ended
        return ""


def children(pid):
    return proc_file(pid, f"task/{pid}/children").split()


def cpu_seconds_of(pid):
    ticks = sum(map(int, proc_file(pid, "stat").rpartition(")")[2].split()[11:15]))
    return ticks / os.sysconf("SC_CLK_TCK") + sum(map(cpu_seconds_of, children(pid)))


def memory_mb_of(pid):
    """Pages that a checker shares with dlab count once."""
    kilobytes = sum(map(int, re.findall(r"^Pss: +(\d+)", proc_file(pid, "smaps_rollup"), re.M)))
    return kilobytes / 1024 + sum(map(memory_mb_of, children(pid)))


def let_time_pass(dlab, ms):
    """`go` prints nothing when it is done, so the error about an invalid step marks its end."""
    print(f"go {ms}\nstep 0", file=dlab.stdin, flush=True)
    assert "step" in dlab.stderr.readline()


def one_minute(dlab, connections, first):
    for batch in range(first, first + 60 * RATE, CLIENTS):
        for number, connection in enumerate(connections, batch):
            query = f"key=k{number // 2 % KEYS}"
            connection.request("POST", f"/read?{query}" if number % 2 else f"/write?{query}&value={number}")
        let_time_pass(dlab, 1000 * CLIENTS // RATE)
        for connection in connections:
            response = connection.getresponse()
            body = response.read()
            assert response.status in (200, 404), body


def run(report, folder):
    is_python = os.environ.get("BENCH_LANGUAGE") == "python"
    node = python_node(ROOT, "raft-kv") if is_python else c_node(ROOT, "raft-kv", folder)
    costs, peak_mb = [], 0
    with served(folder, "raft-kv", "-f", "sim", "--", *node, stderr=subprocess.PIPE) as (dlab, port):
        connections = [http.client.HTTPConnection("127.0.0.1", port, timeout=300) for _ in range(CLIENTS)]
        for minute in range(MINUTES):
            before = cpu_seconds_of(dlab.pid)
            one_minute(dlab, connections, minute * 60 * RATE)
            costs.append(cpu_seconds_of(dlab.pid) - before)
            peak_mb = max(peak_mb, memory_mb_of(dlab.pid))
    said = (folder / "serve.log").read_text()
    assert "Rule broken" not in said
    events = int(re.search(r"^(\d+) events;", said, re.M)[1])
    report.at_most("a served hour of raft-kv, memory in MB", round(peak_mb), MEMORY_GOAL_MB,
                   f"{peak_mb:.0f} MB, {events:,} events" + (", checks stopped" if "Stopped" in said else ""))
    report.at_most("its last minute against its first", round(costs[-1] / costs[0], 2), COST_GOAL,
                   f"{costs[-1]:.2f} s against {costs[0]:.2f} s; at most {max(costs):.2f} s")
