#!/usr/bin/env python3
"""The engine explains failures that no lab has foreseen, and every event and time that it cites is in the run."""
import contextlib
import json
import re
import signal
import sqlite3
import subprocess
import sys

from harness import DLAB, ROOT, main
from learner_fixtures import ENV, WorkspaceTest
from waiting import poll

sys.path.insert(0, str(ROOT / "tests/labs"))
import citations

NODE = """import sys
sys.path.insert(0, ".")
import dlab
node, values = dlab.Node(), set()
node.on("topology")(lambda msg: node.reply(msg, dict(type="topology_ok")))
node.on("read")(lambda msg: node.reply(msg, dict(type="read_ok", messages=sorted(values))))

def spread(body):
    for name in node.node_ids:
        if name != node.node_id:
            node.send(name, body)

@node.on("broadcast")
def broadcast(msg):
    value = msg["body"]["message"]
    values.add(value)
    def done():
        node.reply(msg, dict(type="broadcast_ok"))
    {request}

@node.on("tell")
def tell(msg):
    value = msg["body"]["v"]
    {message}

node.run()
"""
SEND_ONCE = 'spread(dict(type="tell", v=value)); done()'
# Once `dlab shrink` has reported progress, the search cannot end before the test has interrupted it.
AWAITS_THE_INTERRUPT = """import os, time
    with open("shrink.log") as log:
        has_progress = " runs " in log.read()
    while has_progress and not os.path.exists("interrupted"):
        time.sleep(0.01)
    """
# Each node writes its own count to seq-kv, and a read adds up plain reads of all counts.
COUNTER = """#!/usr/bin/env python3
import dlab
node, own = dlab.Node(), [0]

@node.on("add")
def add(msg):
    own[0] += msg["body"]["delta"]
    node.rpc("seq-kv", dict(type="write", key=node.node_id, value=own[0]),
             lambda _: node.reply(msg, dict(type="add_ok")))

@node.on("read")
def read(msg, done=0, total=0):
    if done == len(node.node_ids):
        return node.reply(msg, dict(type="read_ok", value=total))
    node.rpc("seq-kv", dict(type="read", key=node.node_ids[done]),
             lambda reply: read(msg, done + 1, total + reply["body"].get("value", 0)))

node.run()
"""
CONFIRMED_READ = """
def rpc(service, body, then, plain=node.rpc):
    def confirm(reply):
        value = reply["body"].get("value", 0)
        plain(service, {"type": "cas", "key": body["key"], "from": value, "to": value}, lambda _: then(reply))
    plain(service, body, confirm if body["type"] == "read" else then)
node.rpc = rpc
node.run()
"""


class Explanations(WorkspaceTest):
    def fail_with(self, test, request, message, prefix=()):
        (self.work / "broadcast/broadcast.py").write_text(NODE.format(request=request, message=message))
        said = self.says(f"test broadcast -t {test} -j 1 -v --json out.json", 1, prefix=prefix)
        test = json.loads((self.work / "out.json").read_text())["tests"][0]
        self.failed = next(run for run in test["runs"] if run["verdict"] == "failed")
        faults = test.get("depends_on", {}).get("faults", [])
        self.assertEqual(list(citations.problems(self.failed, self.work / self.failed["file"], faults)), [])
        return said

    def test_a_lost_value(self):
        said = self.fail_with("loss", SEND_ONCE, "values.add(value)")
        self.assertRegex(said, r"value (\d+) first appears in the request `broadcast message=\1`")
        self.assertRegex(said, r"n\d got no message with it; 1 was lost \(tell from n\d\)")
        story = self.dlab("replay --story").splitlines()
        self.assertEqual(story[1:], self.failed["events_that_matter"].splitlines())
        self.assertLess(len(story), 24)

    def test_the_events_are_the_claims_and_the_path_between_them(self):
        self.fail_with("loss", SEND_ONCE, "values.add(value)")
        finding = self.failed["explanation"]["finding"]
        value, (lost, first, last) = finding["subject"]["name"], finding["claims"]
        said = self.says("test broadcast -t loss -j 1", 1)
        self.assertRegex(said, rf" > {lost['seq']} .* tell v={value} LOST \[{first['node']} never resent it\] \S+"
                               rf" {first['seq']} \S+ s {first['node']} -> c\d+ broadcast_ok .*"
                               rf"\[{first['node']} acknowledged it\] .*"
                               rf" > {last['seq']} .*\[{last['node']} lacks it\]")
        self.assertEqual(len(re.findall(r" > \d", said)), 2)
        self.assertIn(f"lesson dlab guide broadcast --rule {finding['lesson_rule']} ", said)
        self.assertNotIn("simplify", said)

    def test_replay_filters_a_story_and_wraps_a_verdict(self):
        self.fail_with("loss", SEND_ONCE, "values.add(value)")
        for view in "--story", "--evidence":
            events = [line for line in self.dlab(f"replay {view} --type read_ok").splitlines()
                      if re.match(r"[> ]+\d+ +\d+\.\d{3} ", line) and "nodes > nodes" not in line]
            self.assertTrue(events)
            self.assertEqual([line for line in events if "read_ok" not in line], [])
        self.assertIn("chooses its own events", self.says("replay --story --around 5"))
        lines = self.dlab("replay --evidence --width 60").splitlines()
        self.assertEqual([line for line in lines if len(line) > 60 and "dlab " not in line], [])

    def test_a_number_that_the_nodes_also_count_is_not_followed(self):
        said = self.fail_with("loss", 'spread(dict(type="tell", v=value, known=list(range(400)))); done()',
                              "values.add(value)")
        followed = re.search(r"value (-?\d+) first appears", said)
        self.assertNotIn(int(followed[1]), range(400))

    def test_only_a_request_with_the_same_id_is_sent_again(self):
        again = 'node.timer("again", 50, lambda *_: spread(body))'
        for fields, is_retry in ('type="tell", v=value, msg_id=7', True), ('type="tell", v=value', False):
            said = self.fail_with("five-nodes", f"body = dict({fields}); spread(body); {again}", "values.add(value)")
            self.assertEqual("sent again" in said, is_retry, said)

    def test_a_source_line_is_not_that_of_a_shared_helper(self):
        request = 'spread(dict(type="tell", v=value))\n    spread(dict(type="other")); done()'
        self.fail_with("loss", request, "values.add(value)")
        source = (self.work / "broadcast/broadcast.py").read_text().splitlines()
        lines = re.findall(r" tell v=.*\((?:lost|sent).*broadcast\.py:(\d+)", self.failed["events_that_matter"])
        self.assertEqual({source[int(line) - 1].strip() for line in lines}, {'spread(dict(type="tell", v=value))'})

    def test_a_phase_that_ends_after_a_number_of_events_is_repeated_exactly(self):
        request = """def send(name, ms):
        node.timer(f"{name} {value}", ms, lambda *_: spread(dict(type="tell", v=value)))
    if not 500000 <= value < 510000:  # outlasts the short partitions
        for ms in 0, 9000, 18000:
            send(ms, ms)
    elif value % 4 == 0:  # many messages, but only during the long one
        def chatter(left):
            for _ in range(10):
                spread(dict(type="tell", v=value))
            if left:
                node.timer("chatter", 50, lambda *_: chatter(left - 1))
        chatter(400)
    done()"""
        self.fail_with("partition", request, "values.add(value)")
        self.assertRegex(self.failed["expected"], r"isolated for [1-4]\d s")  # the event limit ended the minute
        self.assertEqual([notice for notice in self.failed["notices"] if "deterministic" in notice], [])
        self.assertIn("broadcast.py:", self.failed["events_that_matter"])

    def test_only_a_wrong_claim_is_marked(self):
        self.fail_with("loss", SEND_ONCE, "values.add(value)")
        explanation = self.failed["explanation"]
        explanation["finding"]["claims"][-1]["seq"] = 0
        explanation["story"] = [line for line in explanation["story"] if not line.get("wrong")]
        with contextlib.closing(sqlite3.connect(self.work / self.failed["file"])) as db, db:
            db.execute("UPDATE meta SET value = ? WHERE key = 'explanation'", [json.dumps(explanation)])
        story = self.dlab("replay --story")
        self.assertIn("acknowledged it]", story)
        self.assertNotRegex(story, r"(?m)^> +\d")

    def test_a_crash_shows_only_the_learners_frames(self):
        self.fail_with("five-nodes", 'print("mine", file=sys.stderr); spread(dict(v=object()))', "pass")
        said = self.says("test broadcast -t five-nodes -j 1", 1)
        self.assertRegex(said, r"printed: mine stack spread at broadcast\.py:\d+, called by broadcast at ")
        self.assertNotRegex(said, r"dlab\.py|Traceback")

    def test_a_stale_read_of_seq_kv_is_named(self, code=COUNTER):
        (self.work / "counter.py").write_text(code)
        (self.work / "counter.py").chmod(0o755)
        said = self.says("maelstrom test -w g-counter --bin ./counter.py --node-count 3 --time-limit 1 --rate 50 "
                         "--test-count 20 --seed 1", 1)
        got, written = re.search(r"seq-kv gave n\d a stale value of key \S+ (\w+), after n\d had written (\d+)",
                                 said).groups()
        self.assertTrue(got == "none" or int(got) < int(written))

    def test_a_cas_that_changes_nothing_does_not_hide_a_stale_read(self):
        self.test_a_stale_read_of_seq_kv_is_named(COUNTER.replace("node.run()", CONFIRMED_READ))

    def test_the_check_of_citations_finds_a_false_one(self):
        self.fail_with("loss", SEND_ONCE, "values.add(value)")
        for claim in "n1 crashed at 0.000 s", "it was gone at 99.999 s":
            self.assertTrue(list(citations.problems({**self.failed, "seen": claim}, self.work / self.failed["file"])))

    def test_an_encoded_value(self):
        said = self.fail_with("loss", 'spread(dict(type="tell", v=hex(value))); done()', "values.add(int(value, 16))")
        self.assertIn("the trail ends here", said)

    def test_what_the_node_logged_and_saved(self):
        said = self.fail_with("five-nodes", SEND_ONCE,
                              'node.save("last", value); print("<b>\\x1b[2J", file=sys.stderr)')
        self.assertRegex(said, r"n\d got it in tell from")
        self.assertRegex(said, r"last logged at \S+ s: <b>\?\[2J")
        self.assertRegex(said, r"file last when the run ended \(\d+ bytes\): -?\d+")
        page = self.dlab("export --as html")
        self.assertRegex(page, r"last logged at \S+ s: &lt;b&gt;")

    def test_too_many_messages(self):
        said = self.fail_with("five-nodes", SEND_ONCE, 'spread(msg["body"])')
        self.assertRegex(said, r"type <- trigger; senders \d{4,} \d+ \d+ 0 tell <- tell; 5 nodes")
        self.assertIn(" in a loop, ", said)

    def test_the_whole_verdict_has_the_faults_and_shrink_takes_its_run(self):
        said = self.fail_with("storm -n 12", SEND_ONCE, "values.add(value)", prefix=("env", "DLAB_NO_SHRINK=0"))
        self.assertIn(" faults the ", said)
        self.assertIn(" simplify dlab shrink ", said)
        self.assertIn(" faults the ", self.says("replay --evidence"))
        self.assertGreater(len(list(self.work.glob(".dlab/runs/*.db"))), 1)
        shrunk = self.says("shrink --budget 1")
        self.assertIn(f"seed {self.failed['seed']}:", shrunk)
        after, before = re.search(r"(\d+) of (\d+) events", shrunk).groups()
        self.assertLessEqual(int(after), int(before))

    def test_an_interrupted_shrink_keeps_its_best_run(self):
        log = self.work / "shrink.log"
        log.touch()
        self.fail_with("loss", AWAITS_THE_INTERRUPT + SEND_ONCE, "values.add(value)")
        with log.open("w") as out, subprocess.Popen([DLAB, "shrink"], cwd=self.work, env=ENV, stdout=out) as search:
            poll(lambda: " runs " in log.read_text() or search.poll() is not None)
            search.send_signal(signal.SIGINT)
            (self.work / "interrupted").touch()
        self.assertIn("The search was interrupted", log.read_text())
        self.assertEqual(search.returncode, 0)
        self.assertIn("the same run again", self.says("replay --again .dlab/runs/broadcast.loss.sim.1.small.db"))

    def test_a_pass_is_quiet(self):
        command = f"broadcast -t five-nodes -- python3 {ROOT}/solutions/broadcast/python/broadcast.py"
        self.assertNotIn("values that every node must have", self.says(f"test {command}"))
        self.assertIn("values that every node must have", self.says(f"test -v {command}"))


if __name__ == "__main__":
    main()
