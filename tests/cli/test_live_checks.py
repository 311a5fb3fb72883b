#!/usr/bin/env python3
"""Live checks under real clients: late replies, repeated values, long histories, old data, and labs from lab.txt."""
import os
import shutil

from harness import ROOT, main
from learner_fixtures import LearnerTest
from live_traffic import CLUSTERS, traffic

SOAK = bool(os.environ.get("DLAB_SOAK"))
FORGETFUL = f"python3 {ROOT}/tests/labs/forgetful_node.py"
FAULTS = [("isolate n3", "heal"), ("pause n1", "resume n1")]
RESTART = "kill n1;start n1;go 100"

# For each built-in workload: requests, and those that expose a restart of the forgetful node after them.
WORKLOADS = {
    "unique-ids": ("generate", "generate"),
    "register": ("write value=5;write value=5", "read"),
    "kv": ("write key=1 value=5;cas key=1 from=5 to=5", "read key=1"),
    "counter": ("add delta=2;add delta=2", "read"),
    "queue": ("enqueue value=5;enqueue value=5", "dequeue"),
    "lock": ("lock;unlock;lock", "lock"),
    "g-set": ("add element=5;add element=5;read", "read"),
    "g-counter": ("add delta=2;add delta=2", "read"),
    "pn-counter": ("add delta=-2;add delta=-2", "read"),
    "total-order-broadcast": ("say text=a;say text=a;read", "say text=b;read"),
    "kafka": ("send key=k msg=1", "send key=k msg=2"),
    "txn-list-append": ('txn txn=[["append",1,5]]', 'txn txn=[["r",1,null]]'),
    "txn-rw-register": ('txn txn=[["w",1,5]]', 'txn txn=[["r",1,null]]'),
}
# These allow a node to forget, so it gets an answer wrong instead.
GARBLED = {"echo": "echo echo=garble", "reliable-broadcast": "say text=garble;read",
           "causal-broadcast": "say text=garble;read"}
LAB = "lab: 1\nname: own\n\npart: one\nworkload: {}\n\ntest: calm\npoints: 50\n\ntest: storm\npoints: 50\n{}\n"


def to_n1(requests):
    return ";".join(f"n1 {request}" for request in requests.split(";"))


def reference(lab):
    return f"python3 {min((ROOT / 'solutions' / lab / 'python').glob('*.py'))}"


class LiveTest(LearnerTest):
    def live(self, lab, node, typed, options="--fabric sim"):
        """Returns what dlab says, without the events."""
        said = self.dlab(f"run {lab} {options} --store run.db -- {node}", typed=typed.replace(";", "\n") + "\nstate\n")
        return "\n".join(line for line in said.splitlines() if not line.lstrip()[:1].isdigit())

    def assert_passes(self, said):
        self.assertNotRegex(said, "Rule broken|Stopped checking|Still checking")
        self.assertIn("\nChecking ", said)

    def assert_blames(self, said, rule=""):
        self.assertRegex(said, f"Rule broken.*{rule}")
        self.assertNotIn("A correct node can", said)
        self.assertIn("no more rules are checked", said)


class LateReplies(LiveTest):
    def test_a_reply_after_the_timeout_is_checked(self):
        for target in "n1", "all":
            typed = f"n1 generate;{RESTART};pause n1;send {target} generate;go 6s;n2 generate;resume n1;go 100"
            self.assert_blames(self.live("unique-ids", f"{FORGETFUL} unique-ids", typed))

    def test_late_replies_form_a_quorum(self):
        typed = "pause all;send all add amount=5;go 6s;resume all;go 2s;all add amount=5"
        self.assert_passes(self.live("pbft", reference("pbft"), typed, "--fabric sim -n 4"))

    def test_a_late_refusal_of_a_malformed_request_stops_nothing(self):
        self.assert_passes(self.live("cap", reference("cap"), "pause n1;send n1 ap_write;go 6s;resume n1;go 100"))


class RequestsToAll(LiveTest):
    def test_more_than_a_third_of_the_nodes_must_reply(self):
        node = f"python3 {ROOT}/tests/wrong/pbft/reads_at_once.py"  # each replica replies without the others
        for nodes, needed in (3, 2), (4, 2), (6, 3), (7, 3):
            for running in needed - 1, needed:
                with self.subTest(nodes=nodes, running=running):
                    pauses = "".join(f"pause n{number + 1};" for number in range(running, nodes))
                    said = self.live("pbft", node, f"{pauses}all read", f"-f sim -n {nodes}")
                    self.assertEqual("no answer" in said, running < needed, said)


class LongRuns(LiveTest):
    def test_repeated_values_and_timeouts_leave_every_check_on(self):
        for name, cluster in CLUSTERS.items():
            with self.subTest(name):
                typed = traffic(cluster, 120, FAULTS * 3) if SOAK else traffic(cluster, 14, FAULTS, 5, fault_s=6)
                self.assert_passes(self.live(cluster.lab, reference(cluster.lab), typed, " ".join(cluster.options())))

    def test_a_violation_is_found_after_many_judged_requests(self):
        """`state` judges the history. Then the node acknowledges an update without applying it."""
        for name, kind, update, read in (
                ("cap", "cap", "cp_write value={}", "cp_read"), ("cap", "cap", "ap_write value={}", "ap_read"),
                ("chat", "chat", "say text=hi{}", "read"), ("raft-kv", "kv", "write key=1 value={}", "read key=1"),
                ("crdt", "g-set", "add element={}", "read"), ("counter", "counter", "add delta={}", "read"),
                ("register", "register", "write value={}", "read"),
                ("quorum", "quorum", "put key=k value={}", "get key=k")):
            with self.subTest(update):
                lost = update.format(9 if kind in ("g-set", "quorum") else 1)
                before = ";".join(to_n1(f"{update.format(i % 3)};{read}") for i in range(150))
                settings = "n=1 r=1 w=1" if kind == "quorum" else CLUSTERS[name].settings
                options = "--fabric sim -n 1" + "".join(f" --set {setting}" for setting in settings.split())
                said = self.live(CLUSTERS[name].lab, f"{FORGETFUL} {kind}",
                                 f"{before};state;n1 {lost} lose=true;n1 {read}", options)
                self.assert_passes(said.partition("Rule broken")[0])
                self.assert_blames(said)


class OldData(LiveTest):
    def test_a_store_is_checked_from_its_first_reply(self):
        def run(requests):
            return self.live("raft-kv", f"{FORGETFUL} kv saves", to_n1(requests), "--fabric sim -n 1 --data kept")

        self.assert_passes(run("write key=1 value=5;write key=2 value=6"))
        self.assert_passes(run("read key=1;cas key=2 from=1 to=2;cas key=2 from=6 to=7;read key=2"))
        self.assert_blames(run("cas key=2 from=7 to=9;write key=1 value=8 lose=true;read key=1"), "Linearizability")


class OwnLabs(LiveTest):
    def write_lab(self, text):
        (self.work / "labs/own").mkdir(parents=True, exist_ok=True)
        (self.work / "labs/own/lab.txt").write_text(text)

    def test_each_workload_is_checked(self):
        for name, (first, second) in WORKLOADS.items():
            with self.subTest(name):
                self.write_lab(LAB.format(name, ""))
                typed = f"{to_n1(first)};{to_n1(second)};state;{RESTART};{to_n1(second.replace('msg=2', 'msg=3'))}"
                said = self.live("own", f"{FORGETFUL} {name}", typed, "--fabric sim -n 1")
                self.assert_passes(said.partition("Rule broken")[0])
                self.assert_blames(said)
        for name, requests in GARBLED.items():
            with self.subTest(name):
                self.write_lab(LAB.format(name, ""))
                self.assert_blames(self.live("own", f"{FORGETFUL} {name}", to_n1(requests), "-f sim -n 1"), "integrity")

    def test_a_saved_attack_is_a_test(self):
        self.write_lab(LAB.format("unique-ids", ""))
        self.live("own", f"{FORGETFUL} unique-ids", f"n1 generate;{RESTART};n1 generate;save a.scenario")
        self.assertIn("uniqueness", self.dlab(f"test --scenario a.scenario -- {FORGETFUL} unique-ids", status=1))

    def test_a_counters_verdict_names_its_request(self):
        self.write_lab(LAB.format("counter", ""))
        self.assertIn("add 2, invoked", self.live("own", f"{FORGETFUL} counter", f"n1 add delta=2;{RESTART};n1 read"))

    def test_the_storm_gives_the_fault_model(self):
        self.write_lab(LAB.format("unique-ids", "without: crash"))
        said = self.live("own", f"{FORGETFUL} unique-ids", f"n1 generate;{RESTART};n1 generate")
        self.assertIn("A correct node can", said)

    def test_a_grader_is_used_if_it_accepts_unfinished_histories(self):
        tickets = ROOT / "stages/08-real-world/capstone/tickets"
        text = (tickets / "lab.txt").read_text().replace("name: tickets", "name: own")
        self.write_lab(text)
        shutil.copy(tickets / "grader.py", self.work / "labs/own")

        def sell(typed):
            return self.live("own", f"{FORGETFUL} tickets", typed, "-f sim -n 1 --set share=2 --set sell_out=true")

        self.assert_passes(sell("n1 buy"))
        self.assert_blames(sell("n1 buy;n1 buy;n1 buy;save a.scenario"), "no more tickets")
        self.assertIn("no more tickets", self.dlab(f"test --scenario a.scenario -- {FORGETFUL} tickets", status=1))
        (self.work / "labs/own/grader.py").write_text("raise SystemExit(1)\n")
        self.assertRegex(sell("n1 buy"), "Stopped checking.*the grader program")
        self.write_lab(text.replace("live: yes\n", ""))
        self.assertEqual(sell("n1 buy").count("No rules are checked"), 2)


if __name__ == "__main__":
    main()
