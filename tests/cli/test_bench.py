#!/usr/bin/env python3
"""`dlab bench`: its figures, verdicts, refusals and outputs. tests/labs/bench.py runs it on every correct node."""
import json
import re
import shlex
import shutil
import signal
import subprocess
import sys
from xml.etree import ElementTree

from harness import DLAB, ROOT, main

sys.dont_write_bytecode = True
from own_lab_fixtures import LabCase, server  # noqa: E402

ECHO = ["python3", ROOT / "solutions/echo/python/echo.py"]
HEADER = f'''import sys
sys.path.insert(0, {str(ROOT / "core/sdk/python")!r})
import dlab
node = dlab.Node()


def answer(msg):
    node.reply(msg, {{"type": "echo_ok", "echo": msg["body"]["echo"]}})
'''
# Serves nothing during its first second, as during an election.
STARTS_LATE = '''
node.on("echo", lambda msg: answer(msg) if node.now() > 1000 else node.reply_error(msg, 11, "not yet"))
node.run()
'''
REFUSES_HALF = '''
calls = []


@node.on("echo")
def echo(msg):
    calls.append(msg)
    answer(msg) if len(calls) % 2 else node.reply_error(msg, 11, "busy")


node.run()
'''
IGNORES_A_FEW = '''
calls = []


@node.on("echo")
def echo(msg):
    calls.append(msg)
    if len(calls) % 50:
        answer(msg)


node.run()
'''
# n1 asks n2 before each reply, and takes an answer after 3 ms for lost. Under load, all of its time goes into retries.
RETRY_STORM = '''
@node.on("echo")
def echo(msg):
    node.rpc("n2" if node.node_id == "n1" else "n1", {"type": "ask"},
             lambda reply: answer(msg) if reply["body"]["type"] == "ask_ok" else echo(msg), timeout_ms=4)


node.on("ask", lambda msg: node.reply(msg, {"type": "ask_ok"}))
node.run()
'''
# Its IDs repeat after 600, which only a run under load reaches.
WRAPS_AROUND = '''
ids = []


@node.on("generate")
def generate(msg):
    ids.append(f"{node.node_id}-{len(ids) % 600}")
    node.reply(msg, {"type": "generate_ok", "id": ids[-1]})


node.run()
'''
# For the last 100 ms of every second, it holds back its replies.
FREEZES = '''
held = []


def thaw():
    while held:
        answer(held.pop(0))


@node.on("echo")
def echo(msg):
    held.append(msg)
    if node.now() % 1000 < 900:
        thaw()
    else:
        node.timer("thaw", 1000 - node.now() % 1000, thaw)


node.run()
'''
# In a cluster of two, it sends one SIGINT to dlab, whose process id is in the file PID.
INTERRUPTS = '''
import os
import signal


@node.on("init")
def interrupt(msg):
    if node.node_id == "n2" and os.path.exists(PID):
        pid = int(open(PID).read())
        os.unlink(PID)
        os.kill(pid, signal.SIGINT)


node.on("echo", answer)
node.run()
'''
OWN_LAB = "lab: 1\nname: store\npart: all\nworkload: kv\ntest: storm\npoints: 100\nnodes: 1\nruns: 2\n"


class Bench(LabCase):
    def node(self, code):
        return ["python3", self.write("node.py", HEADER + code)]

    def report(self, options, node=(), status=0, **more):
        command = ["--no-reference", "--", *node] if node else []
        words = shlex.split(options)
        return json.loads(self.dlab("bench", "--json", "-j", "1", *words, *command, status=status, **more))

    def point(self, options, node=(), **more):
        point, = self.report(options, node, **more)["points"]
        return point

    def test_echo_agrees_with_a_calculation(self):
        """A request and its reply cost 0.25 ms each, and a little for their size. Latency follows from Little's law."""
        point = self.point("echo -n 1 -c 8 --for 100ms", ECHO)
        self.assertAlmostEqual(point["requests_per_second"], 2000, delta=100)
        self.assertAlmostEqual(point["median_ms"] * point["requests_per_second"] / 1000, 8, delta=0.3)
        self.assertEqual((point["lost_percent"], point["paused_percent"]), (0, 0))
        busiest = point["busiest"]
        self.assertEqual((busiest["node"], busiest["percent"]), ("n1", 100))
        self.assertEqual({(one["activity"], one["type"], round(one["percent"])) for one in busiest["activities"]},
                         {("receiving", "echo", 50), ("sending", "echo_ok", 50)})

    def test_a_fixed_rate_agrees_with_a_calculation(self):
        """Below the capacity nothing waits. Above it, request k is due at k / rate, and ends at k / capacity."""
        light, heavy = self.report("echo -n 1 --rate 500,4000 --for 1s", ECHO)["points"]
        step_ms = 2 * 0.25 * (1 + 60 / 5000)
        backlog_ms = 1000 * (1 - 1000 / step_ms / 4000) + 64 * step_ms / 2
        for measured, calculated in ((light["requests_per_second"], 500), (light["median_ms"], step_ms),
                                     (light["max_ms"], step_ms), (light["busy_percent"]["n1"], 50 * step_ms),
                                     (heavy["requests_per_second"], 1000 / step_ms), (heavy["max_ms"], backlog_ms)):
            self.assertAlmostEqual(measured / calculated, 1, delta=0.02, msg=(measured, calculated))
        self.assertEqual((light["rate"], light["bottlenecks"], heavy["bottlenecks"]), (500, [], ["n1"]))

    def test_a_low_rate_is_counted_exactly(self):
        points = self.report("echo -n 1 --rate 1,13,20", ECHO)["points"]
        self.assertEqual([(point["requests_per_second"], point.get("misses_rate")) for point in points],
                         [(1, None), (13, None), (20, None)])

    def test_slow_replies_make_the_clients_the_limit_of_a_rate(self):
        node = self.node('node.on("echo", lambda m: node.timer(m["src"], 100, lambda: answer(m)))\nnode.run()\n')
        points = self.report("echo -n 1 --rate 3,600,1000 --for 500ms", node)["points"]
        for key in "misses_rate", "is_limited_by_clients":
            self.assertEqual([point.get(key) for point in points], [None, None, True])
        text = self.dlab("bench", *"echo -n 1 --rate 1000 --for 100ms -j 1 --no-reference --".split(), *node)
        self.assertIn("The clients are the limit", text.unwrapped)

    def test_a_few_timeouts_are_reported(self):
        point = self.point("echo -n 1 --rate 200", self.node(IGNORES_A_FEW))
        self.assertIn(f"{point['timeouts']} of ", point["note"])

    def test_the_rate_counts_each_request_of_an_operation(self):
        self.assertAlmostEqual(self.point("quorum --rate 60 --reads 0%")["requests_per_second"], 60, delta=1.2)

    def test_a_fixed_rate_shows_a_freeze_that_waiting_clients_hide(self):
        node = self.node(FREEZES)
        for clients in 1, 64:
            self.assertGreater(self.point(f"echo -n 1 --rate 200 -c {clients}", node)["p99_ms"], 80)
        hidden = self.point("echo -n 1 -c 1", node)
        self.assertLess(hidden["p99_ms"], 1)
        self.assertGreater(hidden["max_ms"], 80)

    def test_a_promise_ends_the_measurement_and_the_report_says_so(self):
        for load in "-c 8", "--rate 100", "--rate 5000":
            with self.subTest(load):
                point = self.point(f"paxos {load} --for 5s")
                events = map(json.loads, self.dlab("export", point["file"], "--as", "json").splitlines())
                served = [e for e in events if e["kind"] == "reply" and e["type"] not in ("error", "init_ok")]
                self.assertTrue(150 < len(served) <= 200, len(served))
                self.assertIn("200", point["ended_early"])
        text = self.dlab("bench paxos --rate 5000 --for 5s -j 1").unwrapped
        self.assertIn(point["ended_early"], text)
        self.assertAlmostEqual(int(re.search(r"(\d+) ms, because", text)[1]), point["to_ms"] - point["from_ms"])

    def test_the_usual_time_includes_slow_periodic_work(self):
        gossip = 'def tick():\n    node.send("n1", {"type": "hi"})\n    node.timer("tick", 1500, tick)\n\n\n'
        start = 'node.on("init", lambda msg: node.timer("tick", 1500, tick))\nnode.on("hi", lambda msg: None)\n'
        node = self.node(gossip + start + 'node.on("echo", answer)\nnode.run()\n')
        point = self.point("echo -n 2 -c 1", node)
        self.assertEqual((point["messages"] > 0, point.get("ended_early")), (True, None))
        self.assertIn("No messages", self.dlab(*"bench echo -n 2 -c 1 --for 1s --no-reference --".split(), *node))

    def test_the_clients_are_the_limit_unless_they_wait_for_locks(self):
        for options, is_limit in ("shard -n 16 --for 150ms", True), ("two-phase-commit --reads 0% -c 16", None):
            point = self.point(options)
            self.assertEqual((point["bottlenecks"], point.get("is_limited_by_clients")), ([], is_limit))

    def test_ctrl_c_prints_the_finished_points(self):
        words = "bench echo -n 1,2,3 -c 1 --for 50ms -j 1 --no-reference".split()
        node = self.node(f"PID = {str(self.work / 'pid')!r}" + INTERRUPTS)
        for form in [], ["--json"]:
            done = subprocess.run(["sh", "-c", 'echo $$ > pid; exec env --default-signal=INT "$@"', "sh", DLAB, *words,
                                   *form, "--", *node], cwd=self.work, capture_output=True, text=True)
            self.assertEqual(done.returncode, -signal.SIGINT, done)
            if form:
                self.assertEqual([point["nodes"] for point in json.loads(done.stdout)["points"]], [1])
            else:
                self.assertRegex(done.stdout, r"1 +1 +19\d\d .*\n +2 +1 +not run\n +3 +1 +not run")

    def test_only_successes_count_and_the_warm_up_does_not(self):
        usual, late, half = (self.point("echo -n 1 -c 2 --for 100ms", node() if callable(node) else node) for node in (
            ECHO, lambda: self.node(STARTS_LATE), lambda: self.node(REFUSES_HALF)))
        self.assertAlmostEqual(late["requests_per_second"] / usual["requests_per_second"], 1, delta=0.02)
        self.assertEqual((late["errors"], late.get("note")), (0, None))
        self.assertAlmostEqual(half["requests_per_second"] / usual["requests_per_second"], 0.5, delta=0.02)
        self.assertIn("busy", half["note"])

    def test_the_figures_follow_from_the_seed(self):
        sweep = "raft-kv -c 2,8 --for 50ms"
        alone = self.report(sweep)
        with subprocess.Popen(["timeout", "60", "sh", "-c", "while :; do :; done"]) as busy:
            crowded = self.report(f"{sweep} -j 3")
            busy.terminate()
        self.assertEqual(alone, crowded)
        self.assertNotEqual(alone["points"], self.report(f"{sweep} --seed 2")["points"])

    def test_clients_stay_with_the_leader_and_a_fault_finds_it(self):
        options = "raft-kv -c 4 --for 50ms --reads 0%"
        usual, limping = self.point(options), self.point(f"{options} --fault 'slow leader 1ms'")
        self.assertEqual((usual["errors"], limping["errors"]), (0, 0))
        self.assertEqual(usual["busiest"]["node"], limping["busiest"]["node"])
        self.assertAlmostEqual(usual["requests_per_second"] / limping["requests_per_second"], 4, delta=0.6)

    def test_the_dashboard_names_the_same_bottleneck(self):
        for clients, fault in (64, "slow leader 20ms"), (4, "slow follower 5ms"):
            with self.subTest(fault):
                point = self.point(f"raft-kv -c {clients} --fault '{fault}'")
                screen = self.dlab("open", point["file"], "--size", "80x24", "--still", "-")
                for key, label in ("bottlenecks", "BOTTLENECK"), ("falling_behind", "falls behind"):
                    self.assertEqual(len(point[key]), 1)
                    self.assertEqual(re.findall(rf"(?m)^\W+(n\d) .*{label}", screen), point[key], screen)
                leader, slow = point["busiest"]["node"], point["falling_behind"][0]
                self.assertEqual(point["bottlenecks"], [leader])
                change = {"from": slow, "to": leader} if "leader" in fault else None
                self.assertEqual(point.get("leader_change"), change)

    def test_the_dashboard_counts_timeouts_and_latency_from_when_it_was_due(self):
        def screen_of(point):
            return self.dlab("open", point["file"], "--size", "80x24", "--still", "-", env={"LC_ALL": "C"})

        late = self.point("echo -n 1 --rate 4000 --for 500ms", ECHO)
        screen = screen_of(late)
        self.assertAlmostEqual(int(re.search(r"p99 (\d+) ms", screen)[1]), late["p99_ms"], delta=3)
        self.assertRegex(screen, r"last 1\.\d s +#{14}")
        screen = screen_of(self.point("echo -n 2 -c 32 --for 100ms", self.node(RETRY_STORM)))
        self.assertRegex(screen, r"\b0 requests/s +32 timeouts")

    def test_idle_nodes_are_not_explained(self):
        text = self.dlab("bench raft-kv -c 4 --fault 'latency nodes > nodes 50ms'")
        screen = self.dlab(re.search(r"dlab (open .*)", text)[1] + " --size 80x24 --still -")
        self.assertNotRegex(text.unwrapped + screen, r"% (sending|receiving|syncing)")

    def test_a_few_timeouts_that_take_most_of_the_time(self):
        point = self.point("echo -n 1 -c 2 --for 100ms", self.node(IGNORES_A_FEW))
        self.assertLess(point["timeouts"], point["successes"] / 10)
        self.assertGreater(point["lost_percent"], 90)
        self.assertIn(f"{point['lost_percent']}%", point["note"])

    def test_pauses_are_reported(self):
        paused = self.point("queue -n 3 -c 4")["paused_percent"]
        self.assertGreater(paused, 50)
        self.assertIn(f"{paused}%", self.dlab("bench queue -n 3 -c 4"))

    def test_a_misspelt_setting_gets_a_warning(self):
        for setting, quoted in ("strategy=ring", []), ("stratgy=ring", ["stratgy"]), ("strategy=rnig", ["rnig"]):
            text = self.dlab(f"bench shard -n 1 -c 1 --for 10ms --set {setting}")
            self.assertEqual(re.findall(r"warning: .*`(\w+)`", text), quoted)

    def test_a_collapse_is_a_result(self):
        light, heavy = self.report("echo -n 2 -c 1,32 --for 100ms", self.node(RETRY_STORM))["points"]
        self.assertGreater(light["requests_per_second"], 100)
        self.assertEqual((heavy["verdict"], heavy["requests_per_second"], heavy["median_ms"]), ("passed", 0, None))
        self.assertTrue(heavy["note"] and heavy["timeouts"])
        self.assertEqual(heavy["busiest"]["percent"], 100)

    def test_a_broken_rule_gets_its_verdict(self):
        node = self.node(WRAPS_AROUND)
        broken = self.point("unique-ids -n 1 -c 1", node, status=1)
        self.assertEqual((broken["verdict"], broken["requests_per_second"]), ("failed", None))
        text = self.dlab("bench", "unique-ids", "-n", "1", "-c", "1", "--set", "a=b", "--fault", "slow n1 0.2ms",
                         "--no-reference", "--", *node, status=1)
        self.assertIn(broken["rule"], text.unwrapped)
        for label, status in ("repeat", 1), ("look", 0):
            self.dlab(re.search(rf"^ +{label} +dlab (.*)", text, re.M)[1], status=status)

    def test_a_node_that_does_not_start(self):
        point = self.point("echo", ["false"], status=1)
        self.assertEqual((point["verdict"], point["requests_per_second"]), ("failed", None))

    def test_a_workspace_beside_the_reference(self):
        self.dlab("new", "ws", "--lang", "python")
        self.work /= "ws"
        options = "echo -n 1 -c 1,4 --for 50ms"
        self.write("echo/echo.py", HEADER + "node.run()\n")
        report = self.report(options)
        self.assertTrue(report["is_untested"])
        for unfinished, reference in zip(report["points"], report["reference"], strict=True):
            self.assertTrue(unfinished["requests_per_second"] == 0 and unfinished["note"], unfinished)
            self.assertGreater(reference["requests_per_second"], 1000)
        shutil.copy(ECHO[1], self.work / "echo/echo.py")
        text = self.dlab(f"bench {options} --plot curve.svg")
        self.assertLessEqual(max(map(len, text.splitlines())), 80)
        screen = self.dlab(re.search(r"dlab (open .*)", text)[1] + " --size 80x24 --still -")
        self.assertAlmostEqual(int(re.search(r"(\d+) requests/s", screen)[1]), 1977, delta=40)
        curves = [path for path in ElementTree.parse(self.work / "curve.svg").iter() if "L" in path.get("d", "")]
        self.assertEqual(len(curves), 6)
        self.dlab("test echo -j 1")
        self.assertNotIn("is_untested", self.report(f"{options} --no-reference"))

    def test_the_plot_names_its_curves_in_order(self):
        self.dlab("bench echo -n 1,2,4 -c 1,8 --for 20ms -j 1 --plot curve.svg")
        elements = list(ElementTree.parse(self.work / "curve.svg").iter())
        ends = {path.get("class"): float(path.get("d").split()[-1])
                for path in reversed(elements) if "L" in path.get("d", "")}
        names = {text.get("class"): float(text.get("y"))
                 for text in reversed(elements) if (text.text or "").startswith("reference")}
        self.assertEqual(len(ends), 3)
        self.assertEqual(sorted(names, key=names.get), sorted(ends, key=ends.get))

    def test_a_point_can_be_forked(self):
        point = self.point("shard -n 2 -c 4 --hot 50% --for 50ms")
        state = self.dlab("run", "--from", point["file"], "--at", "0.04", typed="go 10ms\nstate\n")
        self.assertIn("load 4 hot 50%", state)

    def test_the_mix_at_the_prompt(self):
        output = self.dlab("run shard -f sim", typed="slow all 1ms\nload 4 hot 100% reads 0%\ngo 50ms\n")
        self.assertEqual(len(set(re.findall(r"c\d+ +> n\d+ +(\w+) .*key\W+(\w+)", output))), 1, output)
        for line in "load 4 hot 101%", "load on hot 5%", "load 4 reads lots":
            self.dlab("run shard -f sim", typed=line + "\n", status=2)

    def test_an_own_lab(self):
        self.write("labs/store/lab.txt", OWN_LAB)
        point = self.point("store -c 4 --for 50ms", server("kv"))
        self.assertGreater(point["requests_per_second"], 1000)
        self.assertTrue(point["checked"])

    def test_without_the_solutions(self):
        home = self.work / "home"
        home.mkdir()
        for name in "stages", "core":
            (home / name).symlink_to(ROOT / name)
        env = {"DLAB_HOME": str(home)}
        self.dlab("bench echo", status=2, env=env)
        report = json.loads(self.dlab("bench", "echo", "-c", "1", "--for", "50ms", "--json", "--", *ECHO, env=env))
        self.assertEqual((len(report["points"]), report.get("reference")), (1, None))

    def test_refusals(self):
        for words in ("sockets", "generals", "no-such-lab", "echo --nodes 0", "echo --nodes 1,,2", "echo --nodes 125",
                      "echo --clients 65", "echo --clients many", "echo -n 1,2,3,4,5,6 -c 1,2,3,4,5,6",
                      "echo --reads 50%", "shard --reads 101%", "shard --hot -1", "pbft --hot 50%", "pbft --nodes 3",
                      "paxos --clients 64", "lsm --clients 2", "quorum --nodes 2 --set n=3", "echo --set =",
                      "shard --fault 'slow n2 5ms'", "echo --fault 'load 4'", "echo --fault ''", "echo --fault lunch",
                      "echo --fault 'powerloss n1'", "echo -t no-such-test", "echo --for 0", "echo --plot -",
                      "cache --nodes 2", "dag --nodes 1", "dfs --nodes 8", "echo --for 2", "echo --for 2sec",
                      "echo --plot plot.png", "echo --rate 0", "echo --rate 50001", "echo --rate 5 -c 1,2",
                      "shard --target --rate 5"):
            with self.subTest(words):
                self.assertTrue(self.dlab(f"bench {words}", status=2).startswith("dlab"))
        self.assertFalse((self.work / ".dlab").exists())
        self.assertIn('"2min"', self.dlab("bench echo --for 2min", status=2))
        self.dlab("bench echo --fault 'slow leader 5ms'", status=2)
        self.dlab("bench echo --plot missing/plot.svg", status=3)


if __name__ == "__main__":
    main()
