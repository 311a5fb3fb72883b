#!/usr/bin/env python3
"""The fault `slow` and `load N`: their figures against a calculation by hand, and how they combine with the rest."""
import json
import shutil

from harness import ROOT, main
from learner_fixtures import LearnerTest

NODE = f"python3 {ROOT}/tests/cli/slow_node.py"
ECHO = f"python3 {ROOT}/solutions/echo/python/echo.py"
SERVER = f"python3 {ROOT}/solutions/sockets/python/sockets.py"
MS = 1_000_000
PUTS = 60


def cost_ms(body, each_ms=0.25):
    return each_ms * (1 + len(json.dumps(body, separators=(",", ":"), ensure_ascii=False).encode()) / 5000)


def of_kind(events, kind, **fields):
    return [e for e in events if e["kind"] == kind and all(e.get(name) == value for name, value in fields.items())]


def times_ms(events):
    return [e["t_ns"] / MS for e in events]


class SlowTest(LearnerTest):
    def live(self, script, node=NODE, options="", **expected):
        (self.work / "run.db").unlink(missing_ok=True)
        typed = script.replace("; ", "\n") + "\n"
        return self.dlab(f"run {options} -f sim -s 1 --store run.db -- {node}", typed=typed, **expected)

    def events(self, run="run.db"):
        """Those from the first command on, with times that count from it."""
        events = [json.loads(line) for line in self.dlab(f"export {run} --as json").splitlines()]
        first = next(i for i, e in enumerate(events) if e.get("text", "").startswith("> "))
        return [{**e, "t_ns": e["t_ns"] - events[first]["t_ns"]} for e in events[first:]]

    def play(self, script, node=NODE, options=""):
        self.live(script, node, options)
        return self.events()

    def assert_close(self, measured, calculated):
        self.assertAlmostEqual(measured, calculated, delta=0.02 * calculated)


class Figures(SlowTest):
    def test_echo_has_the_capacity_of_two_messages(self):
        for clients in 1, 64:
            with self.subTest(clients=clients):
                events = self.play(f"slow all 0.25ms; load {clients}; go 300", ECHO, "echo -n 1")
                requests = {e["src"]: e["body"] for e in events if e["kind"] in ("call", "send")}
                replies = of_kind(events, "reply")
                each_ms = sum(2 * cost_ms(e["body"]) for e in replies) / len(replies)
                self.assertEqual(len(requests), clients)
                self.assert_close(len(replies), 300 / each_ms)
                waits = [e.get("waited_ns", 0) / MS for e in events if e["kind"] in ("call", "recv")][-200:]
                self.assert_close(sum(waits) / len(waits) + each_ms, clients * each_ms)  # Little's law

    def test_a_fixed_rate_keeps_its_schedule(self):
        """Four clients cannot keep up during the pause, so they catch up after it. A new rate applies immediately."""
        for load in "", "examples":
            with self.subTest(load):
                script = (f"slow all 0.25ms; load 1/s {load}; load 500/s clients 4 {load}; go 101; pause n1; go 100; "
                          f"resume n1; go 200; load 100/s {load}; go 105; load off; go 700")
                events = self.play(script, ECHO, "echo -n 1")
                sent = times_ms(e for e in events if e["kind"] in ("call", "send"))
                self.assertEqual(sent[:54], list(range(2, 110, 2)))
                self.assertGreater(sent[54], 201)
                self.assertEqual(sent[190:], [*range(382, 402, 2), *range(411, 506, 10)])

    def test_a_wrong_rate_is_refused(self):
        for words in "0/s", "1.5/s", "50001/s", "/s", "5/m", "5/s clients 65", "5/s clients all", "5 clients 2":
            self.live(f"load {words}", ECHO, "echo -n 1", status=2)

    def test_a_primary_pays_for_six_messages_and_one_sync(self):
        """However the node is written. A message has about 40 bytes, and a sync costs as much as four."""
        message_ms = 0.25 * (1 + 40 / 5000)
        script = "latency 1ms; slow all 0.25ms; n1 put value=1; " + "send n1 put value=1; " * PUTS + "go 500"
        for style in "replace", "append spaced", "subfolder", "sqlite", "threads", "threads append", "threads sqlite":
            with self.subTest(style):
                events = self.play(script, f"{NODE} {style}")
                first, *_, last = times_ms(of_kind(events, "reply"))
                self.assertEqual(len(of_kind(events, "cost", why="syncing", cost_ns=MS)), 3 * (1 + PUTS))
                self.assert_close(first, (3 * message_ms + 1) + 1 + (2 * message_ms + 1) + 1 + 3 * message_ms)
                self.assert_close((last - first) / PUTS, 6 * message_ms + 1)

    def test_a_simulated_disk_does_not_split_a_save(self):
        events = self.play("slow all 1ms; n1 put value=1", f"{NODE} threads append", "--disk")
        self.assertEqual(len(of_kind(events, "cost", why="syncing")), 3)

    def test_size_counts_but_spelling_does_not(self):
        for style in "", "spaced":
            with self.subTest(style):
                events = self.play(f"slow n1 1ms; n1 echo echo={'é' * 2500}", f"{NODE} {style}")
                (sent,), (reply,) = of_kind(events, "cost", why="sending"), of_kind(events, "reply")
                self.assertAlmostEqual(sent["cost_ns"] / MS, cost_ms(reply["body"], 1))

    def test_reports_logs_and_messages_to_itself_are_free(self):
        for style in "", "threads":
            with self.subTest(style):
                events = self.play("slow all 1ms; n1 free; go 10; kill n1; start n1; go 50", f"{NODE} {style}")
                self.assertEqual([e["type"] for e in of_kind(events, "cost")], ["free", "free_ok"])
                self.assertEqual(len(of_kind(events, "recv", type="nothing")), 1)

    def test_a_node_pays_for_a_service_but_the_service_is_fast(self):
        events = self.play("slow all 1ms; send n1 store; go 50")
        (asked,), (answer,) = of_kind(events, "recv", dst="lin-kv"), of_kind(events, "send", src="lin-kv")
        self.assertEqual(answer["t_ns"], asked["t_ns"])
        self.assertEqual([e["type"] for e in of_kind(events, "cost")], ["store", "write", "write_ok"])


class Queue(SlowTest):
    THREE = "slow n1 10ms; " + "send n1 echo echo=x; " * 3

    def inputs(self, events):
        return [e.get("text", e.get("type")) for e in events
                if e["kind"] in ("call", "recv", "timer") and e.get("dst", e["src"]) == "n1"]

    def test_a_timer_goes_ahead_of_the_queue(self):
        events = self.play(f"send n1 set name=alarm ms=5; go 1; {self.THREE}go 100")
        self.assertEqual(self.inputs(events), ["set", "echo", "alarm", "echo", "echo"])

    def test_a_timer_that_is_set_again_leaves_the_queue(self):
        events = self.play("send n1 set name=alarm ms=5; go 1; slow n1 10ms; send n1 set name=alarm ms=50; go 100")
        self.assertEqual([round(t) for t in times_ms(of_kind(events, "timer"))], [61])

    def test_timers_cannot_starve_the_messages(self):
        for style, ticks in ("", "send n1 set name=tick1 ms=1; send n1 set name=tick2 ms=1"), \
                            ("threads", "send n1 beat ms=1"):
            with self.subTest(style):
                events = self.play(f"{ticks}; go 5; {self.THREE}go 200", f"{NODE} {style}")
                replies = times_ms(of_kind(events, "reply"))
                self.assertEqual(len(replies), 3)
                beats = times_ms(of_kind(events, "send", dst="n2"))
                self.assertTrue([t for t in beats if replies[0] < t <= replies[2]])

    def test_a_crash_loses_the_queue_and_the_step_in_progress(self):
        for style in "", "threads":
            with self.subTest(style):
                script = f"{self.THREE}go 30; kill n1; go 10; start n1; go 60; n1 echo echo=y"
                events = self.play(script, f"{NODE} {style}")
                self.assertEqual([round(t) for t in times_ms(of_kind(events, "reply", type="echo_ok"))], [20, 120])
                self.assertEqual(len(of_kind(events, "drop", why="receiver down")), 1)

    def test_a_node_that_exits_has_sent_what_it_wrote(self):
        kinds = [e["kind"] for e in self.play("slow n1 10ms; n1 die; go 50")]
        self.assertEqual([kind for kind in kinds if kind in ("reply", "exit")], ["reply", "exit"])

    def test_a_paused_node_keeps_its_queue(self):
        for style in "", "threads":
            with self.subTest(style):
                script = f"{self.THREE}go 30; pause n1; send n1 echo echo=y; go 70; resume n1; go 100"
                replies = of_kind(self.play(script, f"{NODE} {style}"), "reply")
                self.assertEqual([round(t) for t in times_ms(replies)], [20, 100, 120, 140])
                self.assertEqual(replies[-1]["body"]["echo"], "y")

    def test_off_empties_the_queue_but_heal_does_not(self):
        for style in "", "threads":
            with self.subTest(style):
                said = self.live(f"{self.THREE}loss 1%; heal; go 10; state; slow off; go 5; state", f"{NODE} {style}")
                self.assertEqual([line.split() for line in said.splitlines() if line.startswith("  slow")],
                                 ["slow n1 10ms: 100% busy, 2 queued".split()])
                self.assertEqual([int(t) for t in times_ms(of_kind(self.events(), "reply"))], [10] * 3)


class Load(SlowTest):
    def test_the_number_of_clients_can_change(self):
        script = "slow all 1ms; load 8; go 100; load 32; go 200; load 2; go 200; load off; go 100"
        events = self.play(script, ECHO, "echo")
        requests = [e for e in events if e["kind"] in ("call", "send")]
        for start, end, clients in (0, 100, 8), (200, 300, 32), (400, 500, 2), (501, 600, 0):
            self.assertEqual(len({e["src"] for e in requests if start <= e["t_ns"] / MS < end}), clients)

    def test_time_passes_with_nodes_that_take_none(self):
        self.assertEqual(len(of_kind(self.play("load 2; go 49.5ms", ECHO, "echo"), "reply")), 100)


class Files(SlowTest):
    SCRIPT = "go 1s; slow all 0.5ms; load 8; go 50; slow leader 2ms; go 20; crash n2; go 20; load off; go 200"
    RAFT_KV = f"python3 {ROOT}/solutions/raft-kv/python/raft-kv.py"

    def test_a_saved_or_forked_run_repeats_it(self):
        def messages(events):
            return [(e["t_ns"], e["kind"], e.get("type")) for e in events if e["kind"] in ("cost", "queue", "reply")]
        self.live(f"{self.SCRIPT}; save x.scenario", self.RAFT_KV, "raft-kv")
        shutil.move(self.work / "run.db", self.work / "first.db")
        expected = messages(self.events("first.db"))
        self.assertGreater(len(expected), 100)
        self.dlab(f"run --from first.db --store fork.db -- {self.RAFT_KV}")
        self.assertEqual(messages(self.events("fork.db")), expected)
        self.dlab(f"test --scenario x.scenario --seed 1 -- {self.RAFT_KV}")
        self.assertIn("write_ok", self.dlab("demo x.scenario --plain"))

    def test_every_export_reads_it(self):
        self.live(self.SCRIPT, self.RAFT_KV, "raft-kv")
        for form in "svg", "edn", "mermaid", "shiviz", "otlp":
            self.assertNotIn("syncing", self.dlab(f"export run.db --as {form}"), form)
        self.assertIn("syncing", self.dlab("export run.db --as html"))
        replayed = [json.loads(line) for line in self.dlab("replay run.db --json --all").splitlines()]
        self.assertEqual(sum(e.get("cost_ns", 0) for e in replayed), sum(e.get("cost_ns", 0) for e in self.events()))


class Verdicts(SlowTest):
    def test_a_slow_node_is_no_excuse_unless_the_lesson_assumes_speed(self):
        said = self.live("slow all 1ms; isolate n3; n1 cp_write value=5; n3 cp_read",
                         f"python3 {ROOT}/tests/wrong/cap/stale_read_in_minority.py", "cap")
        self.assertEqual(("Rule broken" in said, "A correct node can" in said), (True, False))
        for cost, is_excused in ("0.1ms", False), ("20ms", True):
            script = f"slow all {cost}; n2 enqueue lock=a; n1 znodes; n2 release lock=a; n1 znodes; n3 enqueue lock=a"
            said = self.live(script, f"python3 {ROOT}/tests/wrong/lock/token_reused.py", "lock")
            self.assertEqual(("Rule broken" in said, "A correct node can" in said), (True, is_excused))
        said = self.live("go 1s; slow n3 300ms; go 5s", f"python3 {ROOT}/solutions/election/python/election.py",
                         "election")
        self.assertEqual(("Rule broken" in said, "A correct node can" in said), (True, True))

    def test_refusals(self):
        for command in "slow n1", "slow n1 5", "slow n1 1ns", "slow n1 11s", "slow lin-kv 1ms", "load 0", "load 65":
            with self.subTest(command):
                self.live(command, ECHO, "echo", status=2)
        self.assertIn("--fabric sim", self.dlab(f"run -f proc -- {ECHO}", typed="slow all 1ms\n", status=2))
        self.assertIn("sockets", self.live("slow all 1ms", SERVER, "sockets", status=2))
        (self.work / "x.scenario").write_text("scenario: 1\nlab: echo\nnodes: 1\n\nslow all 1ms\ngo 1s\n")
        self.assertIn("clients: 0", self.dlab(f"test --scenario x.scenario -- {ECHO}", status=2))


if __name__ == "__main__":
    main()
