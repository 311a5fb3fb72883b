#!/usr/bin/env python3
"""Every lab works live: `live.py [-v] [LAB...]`.

A default cluster must serve each request of its menu, both before and after a partition and a crash. Under load, it
must have a quiet plot, and its clients must read. `help` lists the requests of the dashboard's menu.
With DLAB_SOAK=1, the load of every part also runs on the smallest and on larger clusters, and for a long time.
"""
import contextlib
import json
import pathlib
import re
import subprocess
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))
from harness import DLAB, SOAK, dlab, tally  # noqa: E402
from tiers import lab_ids  # noqa: E402

# These take a node away, so they are sent only after the faults.
FINAL = {"raft": "reconfigure", "swim": "leave"}
# What the protocol is meant to refuse, by lab and request: a part of the error.
REFUSALS = {("paxos", "read"): "no such key"}
# n1 never crashes in `dag`, and `tendermint` tolerates only one validator that has lost its memory.
SPARES_FIRST_NODE = "dag", "tendermint"
# What the lesson expects of an operator after a crash.
REPAIRS = {"snapshot": ["all restore id=2 epoch=9"], "kademlia": ["n1 join id=0 via=n3", "n8 join id=14 via=n3"]}
# The workloads of these labs include requests that must be refused, or transactions that conflict.
LOAD_HAS_ERRORS = "codec", "spanner"
# The references of these labs refuse other sizes.
SIZES = {"cache": ("4", "7"), "shard-kv": ("6", "12")}
READS = {"read", "get", "cp_read", "poll", "balance"}
NEEDS_MORE_NODES = ("cache", "dfs", "hotstuff", "kademlia", "pbft", "saga", "shard-kv", "sidecar", "tendermint",
                    "three-phase-commit", "two-phase-commit")


class Cluster:
    def __init__(self, process):
        self.process = process
        self.nodes = re.findall(r"^  (n\d+) +up", self.type("go 1500ms", "state"), re.M)

    def type(self, *commands):
        """The complaint about an unknown command marks the end of the output."""
        print(*commands, "end-of-output", sep="\n", file=self.process.stdin, flush=True)
        lines = []
        while "end-of-output" not in (line := self.process.stdout.readline()):
            assert line and not re.search(r"^dlab run:|log: \w+Error", line), "".join(lines[-9:]) + line
            lines.append(line)
        return "".join(lines)

    def menu(self):
        lines = self.type("help").partition("Requests to try:\n")[2].splitlines()
        return {line.split()[1]: line.strip() for line in lines}

    def ask(self, line):
        """Returns the reply. Like a user, it tries the next node if this one is not the leader."""
        node, request = line.split(" ", 1)
        text = self.type(line)
        replies = re.findall(r"> c\d+ +(.*)", text)
        reply = replies[-1] if replies and "no answer from" not in text else "error: no reply"
        if re.search("not the (leader|primary)", reply) and node != self.nodes[-1]:
            return self.ask(f"{self.nodes[self.nodes.index(node) + 1]} {request}")
        self.type("go 400ms")
        if "-v" in sys.argv:
            print(f"    {line[:110]} -> {reply[:70]}")
        return reply

    def partition_and_crash(self, lab):
        first, last = self.nodes[0], self.nodes[-1]
        if first != last:
            self.type(f"partition {first}", "go 1500ms", "heal", "go 1s", f"crash {last}", "go 1s", f"restart {last}")
        if lab not in SPARES_FIRST_NODE:
            self.type("go 1s", f"crash {first}", "go 1s", f"restart {first}")
        self.type("go 1s", *REPAIRS.get(lab, []), "go 2s")


@contextlib.contextmanager
def start(lab, folder):
    command = ["timeout", "300", DLAB, "run", lab, "--as-demo", "--fabric", "sim", "--store", "run.db"]
    with subprocess.Popen(command, cwd=folder, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          encoding="utf-8") as process:
        yield Cluster(process)
        process.communicate()


def failed_requests(lab, cluster, omitted=None):
    if lab == "sockets":
        return [] if cluster.type("n1 hello").count("hello") > 1 else ["n1 hello"]
    failed, kinds = [], [kind for kind in cluster.menu() if kind != omitted]
    assert kinds
    for kind in kinds:
        line = cluster.menu()[kind]
        reply = cluster.ask(line)
        if (lab, kind) == ("stream", "checkpoint"):  # it needs the barriers of both sources
            cluster.ask(line.replace("n2", "n3"))
        if not reply.startswith(f"{kind}_ok") and REFUSALS.get((lab, kind), "\n") not in reply:
            failed.append(f"{line}: {reply}")
    return failed


def the_menu_works(lab, folder):
    with start(lab, folder) as cluster:
        before = failed_requests(lab, cluster, FINAL.get(lab))
        cluster.partition_and_crash(lab)
        after = failed_requests(lab, cluster)
    assert not before and not after, f"before the faults: {before}\nafter them: {after}"


def the_load_succeeds(lab, folder):
    with start(lab, folder) as cluster:
        output = cluster.type("load on", "go 3s", "load off", "go 1500ms", "state")
        assert "Rule broken" not in output, output[-2000:]
        assert not re.search(r"c\d+ +> n", cluster.type("go 300ms")), "the load goes on"
    plot = dlab("open run.db --view timeline --keys v --size 100x28 --still -", cwd=folder)
    counts = re.search(r"ok: (\d+) .* error: (\d+) .* timeout: 0", plot)
    assert counts and int(counts[1]) >= 3, plot
    assert (counts[2] == "0" and "no success" not in plot) or lab in LOAD_HAS_ERRORS, plot


def row_of(lab):
    return next(row for row in json.loads(dlab("list", "--json").stdout)["labs"] if row["id"] == lab)


def run_load(lab, test, duration, folder, *options):
    output = dlab("run", lab, "-f", "sim", "-t", test, *options, typed=f"load on\ngo {duration}\nstate\n", cwd=folder)
    assert "Rule broken" not in output or "A correct node" in output, f"{test} {options}: {output[-2000:]}"
    return output


def the_load_reads(lab, folder):
    reads = READS & {call["ask"].split()[0] for call in row_of(lab)["calls"]}
    if reads and lab != "spanner":  # its clients read in transactions
        assert reads & set(re.findall(r"> c\d+ +(\w+)_ok", run_load(lab, "storm", "3s", folder))), reads


def every_load_runs(lab, folder):
    for test in {test["part"]: test["id"] for test in row_of(lab)["tests"]}.values():
        for nodes in SIZES.get(lab, ("1", "2", "7")):
            run_load(lab, test, "2s", folder, "-n", nodes)
    run_load(lab, "storm", "120s", folder)


def a_script_has_three_nodes(lab, folder):
    state = dlab("run", lab, "--fabric", "sim", typed="state\n", cwd=folder)
    assert re.search(r"^  n3 +up", state, re.M), state
    assert bool(re.search(r"^  n4 +up", state, re.M)) == (lab in NEEDS_MORE_NODES), state


if __name__ == "__main__":
    of_load = [the_load_succeeds, the_load_reads] + [every_load_runs] * SOAK
    for name in [word for word in sys.argv[1:] if word != "-v"] or lab_ids():
        for check in [a_script_has_three_nodes, the_menu_works] + of_load * (name != "sockets"):
            with tempfile.TemporaryDirectory() as scratch:
                tally.attempt(f"{name}: {check.__name__}", check, name, scratch)
    tally.finish()
