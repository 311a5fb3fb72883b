#!/usr/bin/env python3
"""A live run gets the setup and the clients of the lab's tests. labs/live.py tries every lab."""
import collections
import contextlib
import shutil
import sqlite3

from harness import ROOT, main
from learner_fixtures import LearnerTest

NEEDS_TOPOLOGY = f"""import sys
sys.path.insert(0, "{ROOT}/core/sdk/python")
import dlab
node, seen, topology = dlab.Node(), set(), dict()
def on_topology(msg):
    topology.update(msg["body"]["topology"])
    node.reply(msg, dict(type="topology_ok"))
def spread(msg):
    value = msg["body"]["message"]
    for peer in topology[node.node_id] * (value not in seen):
        node.send(peer, dict(type="gossip", message=value))
    seen.add(value)
node.on("topology", on_topology)
node.on("gossip", spread)
node.on("broadcast", lambda msg: (spread(msg), node.reply(msg, dict(type="broadcast_ok"))))
node.on("read", lambda msg: node.reply(msg, dict(type="read_ok", messages=sorted(seen))))
node.run()
"""
# As release 0.9.0 saved it. The read relies on a write of that release's load.
OLD_ATTACK = """scenario: 1
lab: quorum
set: n=3 r=2 w=2
nodes: 3
seed: 1
clients: 0

isolate n3
load on
go 90
load off
send n3 get key=cart
go 10
"""
STALE_CAP = f"python3 {ROOT}/tests/wrong/cap/stale_read_in_minority.py"
TICKETS = ROOT / "stages/08-real-world/capstone/tickets"


class SetupTest(LearnerTest):
    def live(self, words, script, **options):
        return self.dlab(f"run --store run.db {words}", typed=script.replace("; ", "\n") + "\n", **options)

    def requests(self):
        with contextlib.closing(sqlite3.connect(self.folder / "run.db")) as db:
            return collections.Counter(kind for kind, in db.execute("SELECT f FROM ops"))


class Setup(SetupTest):
    def test_a_node_gets_its_topology_whenever_it_starts(self):
        (self.folder / "node.py").write_text(NEEDS_TOPOLOGY)
        script = "crash n2; go 10; restart n2; go 10; n2 broadcast message=77; go 100; n3 read; save x.scenario"
        self.assertRegex(self.live("broadcast -f sim -- python3 node.py", script), "read_ok.*77")
        self.assertEqual(self.requests()["topology"], 4)
        shutil.move(self.folder / "run.db", self.folder / "first.db")
        self.live("--from first.db -- python3 node.py", "")
        self.assertEqual(self.requests()["topology"], 4)
        self.assertRegex(self.dlab("demo x.scenario --plain"), "read_ok.*77")

    def test_a_cluster_is_as_large_as_its_settings_need(self):
        self.assertRegex(self.live("quorum -f sim -t cut-533", "state"), "n5 +up")

    def test_a_workload_of_maelstrom_chooses_its_lab(self):
        for name, request in (("g-counter", "add"), ("pn-counter", "add"), ("g-set", "add"), ("lin-kv", "cas"),
                              ("txn-list-append", "txn"), ("txn-rw-register", "txn")):
            output = self.live(f"{name} -f sim", "load on; go 3s; state")
            self.assertIn(f"{request}_ok", output, name)
            self.assertNotRegex(output, "Rule broken|No rules are checked", name)

    def test_an_unknown_lab_gets_a_warning(self):
        self.assertRegex(self.live(f"kap -f sim -- {STALE_CAP}", "n1 cp_read"), 'no lab "kap".*did you mean cap')

    def test_a_mistyped_lab_is_corrected_in_a_workspace(self):
        self.dlab("new . --main-path")
        self.assertIn("did you mean broadcast", self.live("brodcast -f sim", "state", status=2))

    def test_state_dates_a_nodes_report(self):
        self.assertRegex(self.live("raft-kv -f sim", "go 1s; state"), r'up .*role="leader".* \(as of 0\.\d+ s\)')


class Load(SetupTest):
    def test_the_load_exposes_a_stale_read_and_so_does_its_file(self):
        output = self.live(f"cap -f sim -s 7 -- {STALE_CAP}", "load on; isolate n3; go 3s; state; save x.scenario")
        self.assertIn("Rule broken", output)
        self.assertIn("linearizability", self.dlab(f"test --scenario x.scenario -- {STALE_CAP}", status=1))

    def test_a_part_chooses_the_clients(self):
        self.live("vector -f sim", "load on compare; go 1s")
        self.assertEqual(set(self.requests()), {"compare"})
        self.assertIn("no test or part", self.live("vector -f sim", "load on nothing", status=2))

    def test_an_old_attack_keeps_its_load(self):
        (self.folder / "old.scenario").write_text(OLD_ATTACK)
        node = f"python3 {ROOT}/tests/wrong/quorum/reads_itself.py"
        self.assertIn("quorum intersection", self.dlab(f"test --scenario old.scenario -- {node}", status=1))
        self.assertIn("Rule broken", self.dlab(f"demo old.scenario --plain -- {node}"))

    def test_a_lab_folder_uses_its_workload(self):
        shutil.copytree(ROOT / "tests/labs/workloads", self.folder / "labs/workloads")
        self.live(f"workloads -f sim -t register -- {STALE_CAP}", "load on; go 2s")
        self.assertEqual(set(self.requests()), {"read", "write"})

    def test_a_grader_program_draws_the_requests_and_may_crash(self):
        lab = shutil.copytree(TICKETS, self.folder / "labs/tickets")
        self.live(f"tickets -f sim -- {STALE_CAP}", "load on; go 2s")
        self.assertGreater(self.requests()["buy"], 10)
        (lab / "grader.py").write_text("raise SystemExit(1)\n")
        output = self.live(f"tickets -f sim -- {STALE_CAP}", "load on; go 1s; n1 cp_read")
        self.assertRegex(output, "(?s)the load has stopped.*cp_read_ok")


if __name__ == "__main__":
    main()
