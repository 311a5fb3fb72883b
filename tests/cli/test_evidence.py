#!/usr/bin/env python3
"""Each sentence and label of a verdict is true of its event. The nodes here have programming slips."""
import contextlib
import json
import sqlite3
import sys

from harness import ROOT, Case, main

sys.path.insert(0, str(ROOT / "tests/labs"))
import citations
import findings
from disguises import header
from recorded_seeds import seed_of

SDK_PATH = f"import sys\nsys.path.insert(0, {str(ROOT / 'core/sdk/python')!r})\n"
# Any reference, but the third reply of one type waits for a timer whose delay has a digit too many.
SLOW_REPLY = SDK_PATH + """import dlab, runpy
reply, count = dlab.Node.reply, [0]

def slow_reply(node, msg, body):
    is_chosen = body["type"] == %r
    count[0] += is_chosen
    if is_chosen and count[0] == 3:
        node.timer("slow", 5300, lambda: reply(node, msg, body))
    else:
        reply(node, msg, body)

dlab.Node.reply = slow_reply
runpy.run_path(%r, run_name="__main__")
"""
# A counter that is loaded from the file LOADED, and wraps around after LIMIT.
SAVED_IDS = SDK_PATH + """import dlab
node, count = dlab.Node(), []

@node.on("generate")
def generate(msg):
    count[:] = [(count[0] if count else node.load("LOADED") or 0) % LIMIT + 1]
    node.save("count", count[0])
    node.reply(msg, dict(type="generate_ok", id=f"{node.node_id}-{count[0]}"))

node.run()
"""
# A star around n1. After a timeout, the batch replaces the values that were queued meanwhile.
BATCHES = SDK_PATH + """import dlab
node, values, pending = dlab.Node(), set(), {}
node.on("topology")(lambda msg: node.reply(msg, dict(type="topology_ok")))
node.on("read")(lambda msg: node.reply(msg, dict(type="read_ok", messages=sorted(values))))

def flush(peer):
    batch, pending[peer] = pending[peer], []
    def answered(msg):
        if msg["body"]["type"] == "error":
            pending[peer] = batch
        flush(peer)
    if batch:
        node.rpc(peer, dict(type="gossip", values=batch), answered, 500)
    else:
        del pending[peer]

def learn(msg, told):
    new = [value for value in told if value not in values]
    values.update(new)
    node.reply(msg, dict(type=msg["body"]["type"] + "_ok"))
    for peer in node.node_ids[1:] if node.node_id == "n1" else ["n1"]:
        is_idle = peer not in pending
        pending.setdefault(peer, []).extend(new)
        if is_idle:
            flush(peer)

node.on("broadcast")(lambda msg: learn(msg, [msg["body"]["message"]]))
node.on("gossip")(lambda msg: learn(msg, msg["body"]["values"]))
node.run()
"""
# A register that needs an answer from every peer, where a majority would do.
WAITS_FOR_ALL = SDK_PATH + """import dlab
node, copies = dlab.Node(), [[0, "", 0]]

@node.on("swap")
def swap(msg):
    copies.append(msg["body"]["copy"])
    node.reply(msg, dict(type="swap_ok", copy=max(copies)))

def serve(msg):
    body, answers = msg["body"], []
    if body["type"] == "cp_write":
        copies.append([max(copies)[0] + 1, node.node_id, body["value"]])
    copy, peers = max(copies), [peer for peer in node.node_ids if peer != node.node_id]
    def answered(answer):
        answers.append(answer["body"]["type"])
        if answers == ["swap_ok"] * len(peers):
            node.reply(msg, dict(type=body["type"] + "_ok", value=copy[2]))
        elif len(answers) == len(peers):
            node.reply_error(msg, 0, "no majority")
    for peer in peers:
        node.rpc(peer, dict(type="swap", copy=copy), answered, 300)

node.on("cp_read")(serve)
node.on("cp_write")(serve)
node.run()
"""
# A gateway that passes every call on, and a backend that fails every job.
NO_BREAKER = SDK_PATH + """import dlab
node = dlab.Node()
node.on("tune")(lambda msg: node.reply(msg, dict(type="tune_ok")))
node.on("work")(lambda msg: node.reply_error(msg, 11, "failed"))

@node.on("call")
def call(msg):
    work = dict(type="work", id=msg["body"]["id"], timeout_ms=300)
    node.rpc(msg["body"]["backend"], work, lambda _: node.reply_error(msg, 11, "failed"))

node.run()
"""
# A counter on n1. A front end that gives up replies with a definite error.
GIVES_UP = SDK_PATH + """import dlab
node, applied = dlab.Node(), {}
node.on("get")(lambda msg: node.reply(msg, dict(type="read_ok", value=sum(applied.values()))))

@node.on("apply")
def apply(msg):
    applied[msg["body"]["key"]] = msg["body"]["delta"]
    node.reply(msg, dict(type="add_ok"))

def forward(msg, body, tries=18):
    def answered(answer):
        if answer["body"]["type"] != "error":
            node.reply(msg, answer["body"])
        elif tries > 1:
            forward(msg, body, tries - 1)
        else:
            node.reply_error(msg, 11, "no reply")
    node.rpc("n1", body, answered)

node.on("add")(lambda msg: forward(msg, dict(msg["body"], type="apply", key=f"{msg['src']}-{msg['body']['msg_id']}")))
node.on("read")(lambda msg: forward(msg, dict(type="get")))
node.run()
"""
# A wrong node for each way in which a lab counts.
COUNTED = ("cache/zero_is_a_miss", "dag/one_executor", "election/winner_keeps_its_timer", "etcd/revision_of_last_key",
           "exactly-once/impatient", "hotstuff/broadcasts_new_view", "lock/polls_while_waiting", "lsm/no_bloom_filter",
           "paxos/phase_one_every_time", "quorum/sends_all", "raft/rapid_heartbeats", "raft/resends_after_reordering",
           "resilience/many_probes", "shard/scans_everybody", "swim/pings_everybody")
RESTART = "scenario: 1\nlab: unique-ids\nnodes: 1\npoints: 10\nrate: 100\ngo 100\nkill n1\nstart n1\ngo 1000\n"


class Evidence(Case):
    def verdict(self, *words, node):
        """The verdict on one line, and its run."""
        (self.folder / "node.py").write_text(node)
        text = self.dlab("test", *words, "--seed", "1", "--seeds", "1", "--json", "out.json", "--no-shrink",
                         "--", sys.executable, "node.py", status=1)
        run = json.loads((self.folder / "out.json").read_text())["tests"][0]["runs"][0]
        file = self.folder / run["file"]
        self.assertEqual([*citations.problems(run, file), *findings.claim_problems(run, file)], [], text)
        return " ".join(text.split()), run

    def with_restart(self, loaded, limit):
        (self.folder / "own.scenario").write_text(RESTART)
        return self.verdict("--scenario", "own.scenario",
                            node=SAVED_IDS.replace("LOADED", loaded).replace("LIMIT", str(limit)))

    def test_a_late_reply_is_reported_as_late(self):
        for lab, test, reply in ("swim", "ping-crash", "members_ok"), ("cache", "outage-gutter", "get_ok"):
            reference = ROOT / f"solutions/{lab}/python/{lab}.py"
            text, _ = self.verdict(lab, "-t", test, node=SLOW_REPLY % (reply, str(reference)))
            self.assertRegex(text, r"in time; the reply came at \S+ s, 0\.\d+ s after the client's deadline")
            self.assertRegex(text, r"> \d+ \S+ s n\d -> c\d+ \w+_ok .*\[n\d replied after 5\.\d+ s\]")

    def test_a_crash_that_the_failure_needs_is_blamed(self):
        for limit in 1000, 60:  # the second bug breaks the rule without a crash, but only later
            text, _ = self.with_restart("cuont", limit)
            self.assertIn("n1 crashed", text)
            self.assertIn("after a restart", text)

    def test_a_crash_that_only_came_in_between_is_left_out(self):
        text, run = self.with_restart("count", 30)
        self.assertNotRegex(text, "crashed|after a restart")
        self.assertNotIn("after a restart", self.says(f"replay {run['file']} --story"))
        self.dlab("shrink", run["file"])

    def test_the_marked_message_is_the_first_that_lacks_the_value(self):
        text, run = self.verdict("broadcast", "-t", "partition", node=BATCHES)
        claims = run["explanation"]["finding"]["claims"]
        had, left_out = next(pair for pair in zip(claims, claims[1:]) if pair[1]["says"] == "left it out")
        with contextlib.closing(sqlite3.connect(self.folder / run["file"])) as db:
            events = citations.Events(db)
            marked = events.numbered(left_out["seq"])
            earlier = events.select("r.kind = 'send' AND r.type = 'gossip' AND r.src = ? AND r.dst = ? AND "
                                    "r.seq > ? AND r.seq < ?", marked.src, marked.dst, had["seq"], marked.seq)
        self.assertEqual(earlier, [], text)
        self.assertRegex(text, rf"> {marked.seq} .* \(on RPC timeout\) \[{marked.src} left it out\]")

    def test_a_stall_is_explained_at_the_node_that_should_have_answered(self):
        text, run = self.verdict("cap", "-t", "quorum-partition", node=WAITS_FOR_ALL)
        accused = next(claim["node"] for claim in run["explanation"]["finding"]["claims"] if claim["wrong"])
        decisive = next(line for line in run["explanation"]["story"] if line.get("decisive"))
        self.assertIn(f"note {accused} ", text)
        self.assertRegex(decisive["text"], rf"-> {accused} +swap_ok")

    def test_a_cost_shows_the_messages_that_it_counts(self):
        reference = (ROOT / "solutions/mapreduce/python/mapreduce.py").read_text()
        node = reference.replace("[[] for _ in range(shares)]", "[[]] * shares")
        text, run = self.verdict("mapreduce", "-t", "many-count", node=SDK_PATH + node)
        self.assertRegex(text, r"traffic since \S+ s, n1 was sent \d+ reduce_ok")
        marked, = (line["text"] for line in run["explanation"]["story"] if line.get("wrong"))
        self.assertEqual(marked.split()[2], "n1")

    def wrong_run(self, name):
        """The run of a node in tests/wrong."""
        node = ROOT / f"tests/wrong/{name}.py"
        self.dlab("test", node.parent.name, "-t", header(node, "test").split()[0], "--seed", seed_of(node),
                  "--seeds", 1, "--json", "out.json", "--no-shrink", "--", sys.executable, node,
                  status=1, env={"DLAB_RERUN": "0"})
        return json.loads((self.folder / "out.json").read_text())["tests"][0]["runs"][0]

    def select(self, run, condition, *values):
        with contextlib.closing(sqlite3.connect(self.folder / run["file"])) as db:
            return citations.Events(db).select(condition, *values)

    def test_a_count_cites_an_event_beyond_its_limit(self):
        for name in COUNTED:
            with self.subTest(name):
                story = self.wrong_run(name)["explanation"]["story"]
                marked, = (line for line in story if line.get("wrong"))
                decisive, = (line for line in story if line.get("decisive"))
                self.assertIn("exceeded the limit", marked["claim"])
                self.assertNotRegex(decisive["text"], r"-> n\d+  \w+_ok")

    def test_the_cited_event_is_the_first_beyond_the_limit(self):
        _, run = self.verdict("resilience", "-t", "breaker-open", node=NO_BREAKER)
        attempts = self.select(run, "r.kind = 'send' AND r.type = 'work'")
        decisive, = (line for line in run["explanation"]["story"] if line.get("decisive"))
        self.assertEqual(decisive["seq"], attempts[int(run["expected"].split()[-1])].seq)

    def test_a_shortfall_cites_the_first_refusal(self):
        run = self.wrong_run("resilience/leaks_slots")
        refusals = self.select(run, "r.kind = 'reply' AND r.type = 'error' AND r.src = 'n1'")
        decisive, = (line for line in run["explanation"]["story"] if line.get("decisive"))
        self.assertEqual(decisive["seq"], refusals[1].seq)  # the first error is that of the call that leaks

    def test_a_check_that_cites_nothing_gets_no_messages(self):
        run = self.wrong_run("sidecar/half_rounded_down")
        self.assertEqual([line["text"] for line in run["explanation"]["story"] if "handler" in line], [])

    def test_a_rejection_after_the_read_is_cited(self):
        _, run = self.verdict("exactly-once", "-t", "away", node=GIVES_UP)
        decisive, = (line for line in run["explanation"]["story"] if line.get("decisive"))
        self.assertIn("error code=11", decisive["text"])
        self.assertTrue(decisive["wrong"])


if __name__ == "__main__":
    main()
