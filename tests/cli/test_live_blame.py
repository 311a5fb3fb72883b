#!/usr/bin/env python3
"""Which violations a live run excuses, what its saved file repeats, and that no command destroys it."""
import json
import re
import resource
import shutil
import subprocess

from harness import DLAB, ROOT, main
from learner_fixtures import LearnerTest

STALE_CAP = "tests/wrong/cap/stale_read_in_minority.py"
STALE_READ = "isolate n3; n1 cp_write value=5; n3 cp_read"
COUNTS_COPIES = "solutions/demos/exactly-once-wrong.py"
BY_HAND = "manual; send n2 add delta=5; go {}; deliver; redeliver n2 > n1; manual off; go 10; n2 read"
LOCAL_READS = "solutions/demos/raft_kv_local_reads.py"
NEW_LEADER = ("go 1s; n3 write key=x value=1; n3 read key=x; go 10; isolate n3; fire n1; fire n2; go 10; fire n2; "
              "go {}; leader write key=x value=2; n3 read key=x")
TWO_ADDS = "lie n1; send all add amount=1; go 100; send all add amount=2; go 300"
COUNTS_VOTES_TWICE = "tests/wrong/tendermint/counts_a_sender_twice.py"
TWO_VALIDATORS = "pause n3; pause n4; duplicate 100%; send all add amount=5; go 1s"
SAME_TOKEN = "n2 enqueue lock=a; n1 znodes; n2 release lock=a; n1 znodes; n3 enqueue lock=a"
FORGETS_IDS = "solutions/demos/ids_in_memory.py"
SAME_ID = "n1 generate; crash n1; restart n1; n1 generate"

# A lab with its options, a node, commands that break a rule, and a part of the excuse. None: the node is blamed.
VIOLATIONS = [
    ("cap", STALE_CAP, f"go 500; crash n2; restart n2; go 500; {STALE_READ}", None),
    ("cap", STALE_CAP, f"n2 cp_write value=1; crash n2; restart n2; {STALE_READ}", "n2 restarted"),
    ("cap --disk", STALE_CAP, f"corrupt n2; {STALE_READ}", None),
    ("exactly-once", COUNTS_COPIES, BY_HAND.format("1"), None),
    ("exactly-once", COUNTS_COPIES, "skew n1 +0s; pause n3; go 4s; resume n3; " + BY_HAND.format("1"), None),
    ("exactly-once", COUNTS_COPIES, BY_HAND.format("4s"), "at most 3 s"),
    ("exactly-once", COUNTS_COPIES, "skew n1 +1s; " + BY_HAND.format("1"), "the clock of n1"),
    ("raft-kv", "tests/right/raft-kv/lease.py", NEW_LEADER.format(20), "lease"),
    ("raft-kv", LOCAL_READS, NEW_LEADER.format("2s"), None),
    ("broadcast", "tests/wrong/broadcast/doubles_values.py",
     "n1 broadcast message=1; n1 broadcast message=1; n1 broadcast message=2; go 1s; n1 read", None),
    ("snapshot", "solutions/snapshot/python/snapshot.py", "hold n2 > n1 deposit until released; "
     "n2 transfer to=n1 amount=500; n1 snapshot id=1; go 1s; n1 collect id=1; n2 collect id=1", "in order"),
    ("pbft -n 5", "solutions/pbft/python/pbft.py", TWO_ADDS, "3f + 1"),
    ("pbft -n 4", "solutions/demos/pbft_trusting.py", TWO_ADDS, None),
    ("tendermint -n 4", COUNTS_VOTES_TWICE, TWO_VALIDATORS, None),
    ("tendermint -n 6", COUNTS_VOTES_TWICE, f"pause n5; pause n6; {TWO_VALIDATORS}", "3f + 1"),
    ("election", "solutions/election/python/election.py", "go 1s; manual" + "; fire n2" * 5, "fired by hand"),
    ("lock", "tests/wrong/lock/token_reused.py", f"go 10; manual; go 2; manual off; {SAME_TOKEN}", None),
]


class LiveTest(LearnerTest):
    def live(self, lab, node, commands, **expected):
        return self.dlab(f"run {lab} -f sim --store run.db -- python3 {ROOT / node}",
                         typed=commands.replace("; ", "\n") + "\n", **expected)

    def messages(self, run=""):
        events = map(json.loads, self.dlab(f"export {run} --as json").splitlines())
        return [event for event in events if event.get("kind") in ("call", "reply", "send")]


class Excuses(LiveTest):
    def test_only_a_broken_assumption_is_named(self):
        for lab, node, commands, expected in VIOLATIONS:
            with self.subTest(f"{lab}: {commands}"):
                said = self.live(lab, node, commands)
                self.assertIn("Rule broken", said[-3000:])
                excuse = "".join(re.findall("A correct node can.*", said))
                self.assertTrue(expected in excuse if expected else not excuse, excuse)

    def test_a_timer_that_was_fired_by_hand_is_not_too_early(self):
        said = self.live("tendermint", "solutions/tendermint/python/tendermint.py",
                         "all add amount=1; go 5; pause n2; send all add amount=2; go 10; fire n4 proposal; go 1s")
        self.assertNotIn("Rule broken", said)


class SavedRuns(LiveTest):
    def test_a_crash_does_not_overtake_a_request(self):
        for name, commands in ("waits", SAME_ID), ("steps", "send " + SAME_ID.replace(";", "; step 2;", 1)):
            said = self.live("unique-ids", FORGETS_IDS, f"{commands}; save {name}.scenario")
            self.assertIn("A replay broke the rule again", said)
            self.dlab(f"test --scenario {name}.scenario -- python3 {ROOT / FORGETS_IDS}", status=1)
            self.assertIn("Rule broken", self.dlab(f"demo {name}.scenario --plain"))
            self.assertNotIn(str(ROOT), (self.work / f"{name}.scenario").read_text())

    def test_a_demo_keeps_the_times_of_requests_that_waited(self):
        self.live("cap --seed 3", STALE_CAP, f"n2 cp_write value=1; go 7; all cp_read; {STALE_READ}; save a.scenario")
        self.dlab("demo a.scenario --record demo.db")
        self.assertEqual(self.messages("run.db"), self.messages("demo.db"))

    def test_a_file_can_be_moved_together_with_its_node(self):
        (self.work / "node.py").write_text(f"import runpy\nrunpy.run_path('{ROOT / FORGETS_IDS}')\n")
        (self.work / "attacks").mkdir()
        self.live("unique-ids", self.work / "node.py", f"{SAME_ID}; save attacks/a.scenario")
        (self.work / "moved").mkdir()
        for name in "node.py", "attacks":
            shutil.move(self.work / name, self.work / "moved")
        self.assertIn("Rule broken", self.dlab("demo moved/attacks/a.scenario --plain"))

    def test_save_says_when_the_violation_stays_away(self):
        correct = ROOT / "solutions/unique-ids/python/unique-ids.py"
        (self.work / "node.py").write_text(
            f"import os\nnode = '{correct}' if os.path.exists('a.scenario') else '{ROOT / FORGETS_IDS}'\n"
            "os.execvp('python3', ['python3', node])\n")
        self.assertIn("did not break", self.live("unique-ids", self.work / "node.py", f"{SAME_ID}; save a.scenario"))

    def test_a_fork_is_replayed_too(self):
        self.dlab(f"test cap -t primary-partition --seed 1 --brief -- python3 {ROOT / STALE_CAP}", status=1)
        said = self.dlab("run --from cap/primary-partition --at 0.1", typed="n2 ap_read\ngo 8s\nsave a.scenario\n")
        self.assertIn("A replay broke the rule again", said)

    def test_the_homework_of_the_manual(self):
        recipe = re.search(r"as homework.*?```sh\n(.*?)```", (ROOT / "stages/manual/live.md").read_text(), re.S)[1]
        flawed, correct = ROOT / "solutions/demos/lamport_own_time.py", ROOT / "solutions/demos/lamport.py"
        self.live("lamport", flawed, "n1 event; n1 event; n1 send to=n2; go 200; n2 event; save attack")
        head, attack = "scenario: 1\nlab: lamport\n", (self.work / "attack").read_text()
        for answer, survivor, has_credit in [
                (attack, correct, True), ("no scenario", correct, False), (attack, flawed, False),
                (head + "go 1s", correct, False), (head + "Clients: 3\ngo 1s", correct, False),
                (head + "\u00a0load on\ngo 3s", correct, False)]:
            (self.work / "answer").write_text(answer + "\n", encoding="utf-8")
            script = recipe.replace("dlab ", f"{DLAB} ").replace("flawed.py", str(flawed))
            done = subprocess.run(["sh", "-c", script.replace("correct.py", str(survivor)), "mark", "answer"],
                                  cwd=self.work, env=self.env, capture_output=True, text=True, check=False)
            self.assertEqual(done.returncode == 0, has_credit, answer + done.stdout + done.stderr)


class Commands(LiveTest):
    def test_state_leaves_out_what_has_been_undone(self):
        said = self.live("cap", STALE_CAP, "isolate n2; reconnect n2; loss 30%; loss 0%; delay 50ms; delay 70ms; "
                                           "cut n1 > n3; state")
        faults = re.findall(r"^  ([a-z].*)", said.rpartition("  n3   up")[2], re.M)
        self.assertEqual([fault for fault in faults if not fault.startswith("in flight")],
                         ["one-way cut n1 > n3", "latency * > * mean 70ms constant"])

    def test_a_line_that_is_too_long_is_skipped(self):
        said = self.live("unique-ids", FORGETS_IDS, "x" * 500000 + "; n1 generate", status=2)
        self.assertEqual((said.count("dlab run:"), said.count("generate_ok")), (1, 1), said)

    def test_a_restart_without_the_program_is_refused(self):
        program = self.work / "node"
        program.write_text(f"#!/bin/sh\nrm $0\nexec python3 {ROOT / FORGETS_IDS}\n")
        for fabric in "sim", "proc":
            shutil.copy(program, self.work / fabric).chmod(0o755)
            said = self.dlab(f"run -f {fabric} -n 1 -- ./{fabric}", typed="crash n1\nstart n1\ngo 100\nstate\n",
                             status=None)
            self.assertRegex(said, "n1 +down")

    def test_a_run_that_ends_with_an_error_keeps_its_recording(self):
        """poll fails once it is given more descriptors than the process may open."""
        words = [DLAB, "run", "-f", "proc", "--store", "run.db", "--", "python3", ROOT / FORGETS_IDS]
        with subprocess.Popen(words, cwd=self.work, env=self.env, encoding="utf-8",
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as run:
            print("n1 generate", file=run.stdin, flush=True)
            next(line for line in run.stdout if "generate_ok" in line)
            resource.prlimit(run.pid, resource.RLIMIT_NOFILE, (2, 2))
            said = run.communicate("go 1s\n", timeout=300)[0]
        self.assertEqual(run.returncode, 3, said)
        self.assertIn("stored in run.db", said)
        self.assertIn("generate_ok", self.dlab("replay run.db"))

    def test_proc_refuses_to_cut_sockets(self):
        said = self.dlab("run sockets -f proc -n 2", typed="isolate n1\nheal\nn1 hello\n", status=2)
        self.assertEqual(said.count("needs --fabric sim or docker"), 1, said)
        self.assertIn("hello", said)


if __name__ == "__main__":
    main()
