#!/usr/bin/env python3
"""One ranking chooses the advice, a stall is explained from the trace, and code that does not run changes nothing."""
import json
import re
import shutil
import sys
import textwrap

from harness import ROOT, SOAK, Case, main

sys.path.insert(0, str(ROOT / "tests/labs"))
import citations
import recorded_seeds

# A broadcast that is acknowledged when every peer has the value. Each test replaces a function.
NODE = """import dlab
node, values, waiting = dlab.Node(), set(), {}
def peers(): return [name for name in node.node_ids if name != node.node_id]
def refuse(msg): node.reply(msg, dict(type="error", code=11))
def store(msg):
    values.add(msg["body"]["v"])
    node.reply(msg, dict(type="tell_ok"))
def retry(peer, value): node.timer(f"{peer} {value}", 50, lambda: tell(peer, value))
def tell(peer, value):
    def answered(reply):
        if reply["body"]["type"] != "tell_ok":
            return retry(peer, value)
        msg, missing = waiting[value]
        missing.remove(peer)
        if not missing:
            node.reply(msg, dict(type="broadcast_ok"))
    node.rpc(peer, dict(type="tell", v=value), answered, 100)
def broadcast(msg):
    value = msg["body"]["message"]
    values.add(value)
    waiting[value] = msg, peers()
    for peer in peers():
        tell(peer, value)
%s
node.on("topology", lambda msg: node.reply(msg, dict(type="topology_ok")))
node.on("read", lambda msg: node.reply(msg, dict(type="read_ok", messages=sorted(values))))
node.on("broadcast", broadcast)
node.on("tell", store)
node.run()
"""
CLUTTER = """
def stats(ticks=0):
    for peer in peers():
        node.send(peer, dict(type="stats", ticks=ticks))
        node.rpc(peer, dict(type="ping", ticks=ticks), lambda reply: None)
    node.timer("stats", 1000, lambda: stats(ticks + 1))
node.on("init", lambda msg: (stats(), node.timer("once", 10, lambda: None)))
node.on("stats", lambda msg: None)
node.on("ping", lambda msg: node.reply(msg, dict(type="pong", ticks=msg["body"]["ticks"])))
"""
# The test, the mistake, and the note.
STALLS = [
    ("five-nodes", "def store(msg): refuse(msg)",
     r"has sent (the same )?tell to n\d \d+ times .* still refuses it"),
    ("loss", "def retry(peer, value): pass",
     r"sent tell to n\d at \S+ s\. (It|The answer) was lost, and n\d never repeated"),
    ("loss", """
        def store(msg, store=store):
            if msg["body"]["v"] not in values: store(msg)""", r"times since .* received it, and sent no direct reply"),
    ("five-nodes", """
        def store(msg): refuse(msg)
        def retry(peer, value): peer == "n2" and tell(peer, value)""", r"the same tell to n2 \d+ times in a loop"),
]
RETRIES_WITH_NEW_NUMBER = """
def store(msg): refuse(msg)
def tell(peer, value, attempt=0):
    def again(): [tell(other, value, attempt + 1) for other in peers()]
    node.rpc(peer, dict(type="tell", v=value, attempt=attempt), lambda reply: node.timer("retry", 50, again), 100)
"""
ANSWERS_WITHOUT_ID = """
def store(msg): node.send(msg["src"], dict(type="got"))
node.on("got", lambda msg: None)
"""
# The Python rows of source_traps.c. tests/unit/test_source_traps.c has those of every language.
UNUSED = ["sorted(items)", 'if items == "a" or "b":\n        pass', "return time.time() - items"]


class Advice(Case):
    env = {"DLAB_NO_SHRINK": "1", "DLAB_CONFIRM": "0", "COLUMNS": "80"}

    def verdict(self, test, *command, options=(), seed=1, env=None):
        lab, name = test.split("/")
        text = self.dlab("test", lab, "-t", name, "-j", "1", "--seed", seed, "--json", "out.json", *options, "--",
                         sys.executable, *command, status=1, env=env)
        self.failed = json.loads((self.work / "out.json").read_text())["tests"][0]["runs"][0]
        self.assertEqual(citations.problems(self.failed, self.work / self.failed["file"]), [])
        return text

    def broadcast(self, test, code, **more):
        for name in ("dlab.py", "dlab_validate.py"):
            shutil.copy(ROOT / "core/sdk/python" / name, self.work)
        (self.work / "node.py").write_text(NODE % code)
        return self.verdict(f"broadcast/{test}", "node.py", **more).unwrapped

    def test_a_stall_is_explained_despite_clutter(self):
        for test, mistake, words in STALLS:
            with self.subTest(words):
                said = self.broadcast(test, CLUTTER + textwrap.dedent(mistake), env={"DLAB_RERUN": "0"})
                self.assertRegex(said, f" note [^?]*{words}")

    def test_a_stall_denies_no_retry_or_answer(self):
        for code in RETRIES_WITH_NEW_NUMBER, ANSWERS_WITHOUT_ID:
            said = self.broadcast("five-nodes", code, env={"DLAB_RERUN": "0"})
            self.assertNotRegex(said, " note .*(never|no direct reply|sent nothing)")

    def test_clutter_alone_gets_no_diagnosis(self):
        said = self.broadcast("five-nodes", CLUTTER + "def broadcast(msg): pass", env={"DLAB_RERUN": "0"})
        self.assertNotRegex(said, " (diagnosis|note) ")

    def test_a_dropped_message_comes_first_and_the_check_has_its_place(self):
        said = self.broadcast("five-nodes", 'def tell(peer, value): node.send(peer, dict(type="tell", v="x" * 70000))',
                              options=["-v"], env={"DLAB_RERUN": "0"})
        self.assertRegex(said, r" diagnosis dlab dropped .*60,000 bytes.* rule .* expected ")
        check = self.failed["explanation"]["check"]
        self.assertNotIn(check["file"], said)
        lines = (ROOT / check["file"]).read_text().splitlines()
        self.assertRegex("".join(lines[max(0, check["line"] - 12):check["line"]]), "FAIL|fail_")

    def test_a_failure_shows_its_earlier_half(self):
        node = ROOT / "tests/wrong/two-phase-commit/presumes_abort_while_voting.py"
        said = self.verdict("two-phase-commit/storm", node, options=["--seeds", 1], seed=34,
                            env={"DLAB_RERUN": "0"}).unwrapped
        self.assertIn("matches the transfer", said)  # with several candidates, it follows none
        number = re.search(r" decide number=(\d+) commit=false ", said)[1]
        story = " ".join(line["text"] for line in self.failed["explanation"]["story"])
        self.assertIn(f"decide number={number} commit=true", story)

    def wrong_node(self, name):
        node = ROOT / f"tests/wrong/{name}.py"
        return self.verdict(f"{node.parent.name}/{node.read_text().split()[2]}", node, options=["--seeds", 1],
                            seed=recorded_seeds.seed_of(node), env={"DLAB_RERUN": "0"}).unwrapped

    def test_a_silent_node_has_its_last_message_and_progress_is_no_stall(self):
        said = self.wrong_node("kafka/stops_after_truncation")
        self.assertRegex(said, r"n\d -> n\d diverged ")
        self.assertNotIn("stall", [one["basis"] for one in self.failed["explanation"]["advice"]])

    def test_an_acknowledgement_in_flight_says_so(self):
        self.assertRegex(self.wrong_node("raft/match_is_last_index"), r"\(still in flight\) \[n\d acknowledged")

    def test_dlab_hint_does_not_repeat_the_verdict(self):
        self.dlab("new", ".", "--lang", "python")
        said = self.wrong_node("paxos/keeps_best_ballot")
        self.assertIn(self.failed["hint"], said)
        self.assertNotIn("common causes", self.dlab("hint", "paxos", "decree-adopt"))
        self.assertIn("common causes", self.dlab("hint", "paxos", "decree-adopt", "--rule"))

    def test_a_stall_follows_the_common_causes(self):
        said = self.wrong_node("exactly-once/no_retry")
        self.assertRegex(said, " to check .*How often does it retry.* note ")
        self.assertNotIn(" diagnosis ", said)
        self.assertEqual(self.failed["explanation"]["hint_kind"], "common cause")

    def test_a_pattern_of_correct_nodes_is_not_shown(self):
        for node in "kademlia/stops_at_dead_contact", "three-phase-commit/prepare_restarts_timers":
            self.wrong_node(node)
            self.assertEqual(len(self.failed["explanation"]["advice"]), 1, node)

    def test_every_view_labels_a_common_cause(self):
        said = self.wrong_node("exactly-once/forgets_too_early")
        for view in said, self.dlab("replay", status=(0, 1)).unwrapped, self.dlab("export", "--as", "html"):
            self.assertRegex(view, r"to check.{1,30}did n1 expire the key too early\?")

    def test_a_reply_to_a_forwarded_request_gets_no_warning(self):
        self.dlab("test", "pbft", "-t", "view-halves", "-j", 1, "--seed", 1, "--json", "out.json", "--",
                  sys.executable, ROOT / "tests/right/pbft/forwards_requests.py")
        self.assertEqual(json.loads((self.work / "out.json").read_text())["tests"][0]["runs"][0].get("notices", []), [])

    def test_unused_code_changes_no_verdict(self):
        unused = "".join(f"def unused{i}(items):\n    {code}\n" for i, code in enumerate(UNUSED))
        (self.work / "solutions").symlink_to(ROOT / "solutions")
        nodes = sorted((ROOT / "tests/wrong").glob("*/*.py"))[::40] if SOAK else []
        for path in [ROOT / "tests/wrong/exactly-once/no_retry.py", ROOT / "tests/wrong/cap/never_refuses.py", *nodes]:
            copy = self.work / path.relative_to(ROOT)
            copy.parent.mkdir(parents=True, exist_ok=True)
            verdicts = []
            for extra in "", unused:
                copy.write_text(path.read_text() + extra)
                said = self.dlab("test", path.parent.name, "-t", path.read_text().split()[2], "-j", 1, "--seeds", 1,
                                 "--seed", recorded_seeds.seed_of(path), "--fabric", "sim", "--", sys.executable, copy,
                                 status=None)
                said = re.sub(r"/dlab-\w{6}/", "/", said)  # a node's exception may name its temporary data folder
                verdicts.append(re.findall(r"(?ms)^    rule .*^    look ", said))
            self.assertEqual(*verdicts, path)
            self.assertTrue(verdicts[0] or path in nodes, path)


if __name__ == "__main__":
    main()
