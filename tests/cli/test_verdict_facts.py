#!/usr/bin/env python3
"""A verdict agrees with its run: it shows late replies, cites the write, and asks nothing that the run answers."""
import json
import sys

from harness import ROOT, Case, main

# Each request says when to reply, and a read also says with which value.
PUPPET = """
import dlab
node = dlab.Node()
def answer(msg):
    body = msg["body"]
    reply = {"type": body["type"] + "_ok", **({"value": body["result"]} if "result" in body else {})}
    node.timer(f"{msg['src']} {body['msg_id']}", body.get("ms", 1), lambda: node.reply(msg, reply))
node.on("cp_write", answer)
node.on("cp_read", answer)
node.run()
"""
# n1 acknowledges the write "old" after its client has given up. SECOND then answers reads with the values in READS.
# If they include "new", it first takes another write, and acknowledges that when the first read arrives.
# All nodes refuse the workload's other CP requests, and repeat the last of those values in the final reads.
LATE_WRITER = """
import dlab
node, values, held = dlab.Node(), {"initial": 0}, []
def succeed(msg, value=0):
    node.reply(msg, {"type": msg["body"]["type"] + "_ok", "value": value})
def write(msg):
    value = msg["body"]["value"]
    is_fresh = value not in values.values()
    if is_fresh and node.node_id == "n1" and "late" not in values:
        values["late"] = value
        node.timer("late", 5100, lambda: (succeed(msg), node.send(SECOND, {"type": "written", "value": value})))
    elif is_fresh and "old" in values and "new" in READS and "new" not in values:
        values["new"] = value
        held.append(msg)
    else:
        refuse(msg)
def read(msg):
    if not READS or not values.keys() >= {"old", *READS}:
        return refuse(msg)
    while held:
        succeed(held.pop())
    value = values[READS.pop(0)]
    succeed(msg, value)
    for peer in node.node_ids:
        node.send(peer, {"type": "shown", "value": value})
def refuse(msg):
    succeed(msg, values["shown"]) if msg["src"] == "c0" else node.reply_error(msg, 11, "not now")
node.on("shown", lambda msg: values.update(shown=msg["body"]["value"]))
node.on("written", lambda msg: values.update(old=msg["body"]["value"]))
for kind, handler in dict(cp_write=write, cp_read=read, ap_write=succeed, ap_read=succeed).items():
    node.on(kind, handler)
node.run()
"""
# Keeps its state under one key of lin-kv, and updates that without a cas.
BLIND_WRITER = """
import dlab
node, is_set = dlab.Node(), sys.argv[1] == "g-set"
def fetch(then):
    node.rpc("lin-kv", {"type": "read", "key": "all"}, lambda r: then(r["body"].get("value", [] if is_set else 0)))
def add(msg):
    more = [msg["body"]["element"]] if is_set else msg["body"]["delta"]
    fetch(lambda old: node.rpc("lin-kv", {"type": "write", "key": "all", "value": old + more},
                               lambda _: node.reply(msg, {"type": "add_ok"})))
node.on("add", add)
node.on("read", lambda msg: fetch(lambda value: node.reply(msg, {"type": "read_ok", "value": value})))
node.run()
"""
LOCAL_COUNTER = """
import dlab
node, deltas = dlab.Node(), []
node.on("add", lambda msg: (deltas.append(msg["body"]["delta"]), node.reply(msg, {"type": "add_ok"})))
node.on("read", lambda msg: node.reply(msg, {"type": "read_ok", "value": sum(deltas)}))
node.run()
"""
COUNTS_OWN_VOTE = """
import raft
class Wrong(raft.Raft):
    def have_majority(self, nodes):
        return len(nodes) >= self.majority() if nodes is self.votes else super().have_majority(nodes)
raft.main(Wrong)
"""
IGNORES_SNAPSHOTS = """
import raft
raft.Raft.is_news = lambda self, index: False
raft.main(raft.Raft)
"""
BACKS_UP_ONCE = """
import raft
class Wrong(raft.Raft):
    def back_up(self, prev, body):
        return self.last_index() + (prev < self.last_index())
raft.main(Wrong)
"""
REFUNDS_FIRST_BOOKING = """
import saga
class Wrong(saga.Orchestrator):
    def buy(self, trip, step):
        if trip["id"] == 101 and step == 3:
            self.node.send("n4", {"type": "refund", "trip": 101})
        super().buy(trip, step)
saga.main(orchestrator=Wrong)
"""


class VerdictFacts(Case):
    def node(self, source, lab="raft"):
        paths = [str(ROOT / "core/sdk/python"), str(ROOT / "solutions" / lab / "python")]
        file = self.folder / "node.py"
        file.write_text(f"#!{sys.executable}\nimport sys\nsys.path[:0] = {paths}{source}")
        file.chmod(0o755)
        return file

    def failure(self, node, *words):
        """Also keeps the printed verdict."""
        self.text = self.dlab("test", *words, "--seed", 1, "--seeds", 1, "--no-shrink", "--json", "out.json",
                              "--", sys.executable, node, status=1).unwrapped
        run = json.loads((self.folder / "out.json").read_text())["tests"][0]["runs"][0]
        finding = run["explanation"]["finding"]
        self.claims = [f"{claim['node']} {claim['says']}" for claim in finding["claims"]]
        return run | finding

    def register_failure(self, source, *lines):
        (self.folder / "reads.scenario").write_text("\n".join(["scenario: 1", "lab: cap", "nodes: 3", *lines, ""]))
        return self.failure(self.node(source), "--scenario", "reads.scenario")

    def late_write_failure(self, second, reads):
        return self.register_failure(f"\nSECOND, READS = {second!r}, {reads}{LATE_WRITER}",
                                     "clients: 3", "rate: 60", "pause n3", "go 10", "resume n3", "go 8s")

    def maelstrom_failure(self, source, workload):
        node = self.node(source.replace("sys.argv[1]", repr(workload)))
        return self.dlab("maelstrom", "test", "-w", workload, "--bin", node, "--node-count", 2, "--rate", 100,
                         "--time-limit", 1, "--latency", 20, status=1, env={"DLAB_NO_SHRINK": "1"}).unwrapped

    def test_a_late_acknowledgement_reveals_a_stale_read(self):
        run = self.late_write_failure("n2", ["new", "old", "new"])
        self.assertEqual([claim.split()[:2] for claim in self.claims[:2]],
                         [["n1", "acknowledged"], ["n2", "acknowledged"]])
        self.assertEqual(run["lesson_rule"], 1)

    def test_a_write_that_was_answered_late_overlaps_no_later_one(self):
        run = self.late_write_failure("n1", ["new", "old", "new"])
        self.assertEqual(run["kind"], "safety")
        self.assertNotIn("at the same time", self.text)

    def test_a_claimed_request_is_shown_with_its_late_reply(self):
        self.late_write_failure("n2", ["old", "initial"])
        self.assertIn("n1 replied cp_write_ok late", self.claims)

    def test_a_value_that_returns_is_shown_with_its_acknowledgement(self):
        self.register_failure(PUPPET, "send n1 cp_write value=111 ms=4000", "send n2 cp_write value=222 ms=50", "go 10",
                              "n1 cp_read result=222 ms=100", "n3 cp_read result=111", "n1 cp_read result=222")
        self.assertEqual(self.claims, ["n2 acknowledged 222", "n1 returned 222", "n3 returned 111", "n1 returned 222"])
        self.assertNotIn("not completed", self.text)

    def test_a_lost_update_is_shown_with_both_writes(self):
        for workload in "g-counter", "g-set":
            with self.subTest(workload):
                text = self.maelstrom_failure(BLIND_WRITER, workload)
                self.assertRegex(text, r'lost update: n\d read .* from key "all"')
                self.assertGreaterEqual(text.count('-> lin-kv write key="all"'), 2, text)

    def test_nodes_that_exchange_nothing_are_not_asked_about_merges(self):
        text = self.maelstrom_failure(LOCAL_COUNTER, "g-counter")
        self.assertIn("no node has sent a message to another", text)
        self.assertNotIn("merge", text)

    def test_a_duplicate_is_shown_with_its_writes(self):
        self.failure(ROOT / "tests/wrong/crdt/lists_each_tag.py", "crdt", "-t", "orset-rounds")
        self.assertEqual([claim[3:] for claim in self.claims], ["got an add of it"] * 2 + ["listed it twice"])

    def test_a_removed_candidate_gets_the_members_in_its_log(self):
        run = self.failure(self.node(COUNTS_OWN_VOTE), "raft", "-t", "member-remove-leader")
        self.assertRegex(run["seen"], r"0 of 1 votes.* the members are n\d instead of n\d, n\d")
        self.assertIn("own vote", run["hint"])

    def test_an_ignored_snapshot_leads_to_the_follower(self):
        run = self.failure(self.node(IGNORES_SNAPSHOTS), "raft", "-t", "snap-install")
        self.assertIn("acknowledged a snapshot", run["hint"])
        self.assertNotIn("next_index", run["hint"])

    def test_a_leader_that_backs_up_is_not_asked_whether_it_does(self):
        run = self.failure(self.node(BACKS_UP_ONCE), "raft", "-t", "log-behind")
        self.assertIn("has tried other indexes", run["hint"])

    def test_a_wrong_stock_names_the_trip_that_was_booked_and_refunded(self):
        run = self.failure(self.node(REFUNDS_FIRST_BOOKING, "saga"), "saga", "-t", "saga-forward")
        self.assertEqual((run["subject"]["kind"], run["subject"]["name"]), ("trip", "101"))
        self.assertIn("n1 sent its refund", self.claims)

    def test_a_wrong_stock_shows_no_innocent_trip(self):
        self.failure(ROOT / "tests/wrong/saga/same_units_everywhere.py", "saga", "-t", "saga-forward")
        self.assertNotIn("trip=", self.text)


main()
