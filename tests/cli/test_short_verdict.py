#!/usr/bin/env python3
"""By default a failure fits one screen, says only what the run supports, and costs no search for its faults.
tests/labs/check-labs.py checks the size and the citations of every wrong node's verdict."""
import contextlib
import json
import re
import subprocess

from harness import DLAB, ROOT, main
from learner_fixtures import WorkspaceTest
from tmux_terminal import Terminal

ECHO = """import dlab
node = dlab.Node()
@node.on("echo")
def echo(msg):
    value = msg["body"].get("echo")
    {statement}
    node.reply(msg, dict(type="echo_ok", echo=value))
node.run()
"""
# Its messages count through the small numbers that clients broadcast.
COUNTING = """import dlab
node, values = dlab.Node(), set()
node.on("topology")(lambda msg: node.reply(msg, dict(type="topology_ok")))
node.on("read")(lambda msg: node.reply(msg, dict(type="read_ok", messages=sorted(values))))
node.on("tell")(lambda msg: None)
@node.on("broadcast")
def broadcast(msg):
    value = msg["body"]["message"]
    values.add(value)
    for name in node.node_ids:
        node.send(name, dict(type="tell", position={position}))
    node.reply(msg, dict(type="broadcast_ok"))
node.run()
"""
LOUD = """import runpy, sys
sys.path.insert(0, "{sdk}")
import dlab
reply = dlab.Node.reply
dlab.Node.reply = lambda *arguments: (print("replying"), reply(*arguments))[1]
runpy.run_path(sys.argv[1], run_name="__main__")
"""
COLUMNS = {"COLUMNS": "80"}


def wrong(name):
    return f"-- python3 {ROOT}/tests/wrong/{name}.py"


def field(output, label):
    return re.search(rf"^    {label} .*\n(?: {{14}}\S.*\n)*", output, re.M)[0]


class ShortVerdict(WorkspaceTest):
    def write(self, lab, text):
        (self.work / lab / f"{lab}.py").write_text(f"import sys\nsys.path.insert(0, '.')\n{text}")

    def screen_after(self, command):
        """The rows of an 80x24 terminal."""
        with contextlib.closing(Terminal(self.folder / "tmux")) as terminal:
            terminal.start(self.work, [DLAB, *command.split()], width=80, height=24)
            return terminal.wait("status=").text.rstrip().splitlines()

    def test_a_terminal_folds_the_other_tests_and_ends_with_the_verdict(self):
        self.write("echo", ECHO.format(statement="value = value if len(node.node_ids) == 1 else 0"))
        rows = self.screen_after("test echo -j 1 -x")
        text = "\n".join(rows)
        self.assertEqual(len(re.findall("^  ✓ ", text, re.M)), 1, text)
        self.assertRegex(text, r"  ✓ \d+ passed: one.*\n  ✗ three-nodes .*\n  - \d+ not run: ")
        self.assertRegex(text, r"(?s)  ✗ echo/three-nodes .*\n    repeat .*\n\d+ of \d+ tests passed")

    def test_a_list_taller_than_the_terminal_has_each_test_once(self):
        self.write("echo", ECHO.format(statement="value = 0"))
        with contextlib.closing(Terminal(self.folder / "tmux")) as terminal:
            terminal.start(self.work, [DLAB, "test", "echo", "-j", "1"], width=80, height=5)
            terminal.wait("status=")
            history = subprocess.check_output(["tmux", "-S", self.folder / "tmux", "capture-pane", "-p", "-S", "-"])
        self.assertEqual(history.decode().count("  ✗ one "), 1)

    def test_a_terminal_does_not_wrap_a_duration_or_a_seed(self):
        self.write("echo", ECHO.format(statement="value = 0"))
        seed = "1234567890123456789"
        text = "\n".join(self.screen_after(f"test echo -t three-nodes -j 1 --seed {seed}"))
        self.assertRegex(text, rf"\n    repeat .*\n +--seed {seed}\b")
        self.write("echo", ECHO.format(statement="pass"))
        text = "\n".join(self.screen_after("test echo -t three-nodes -j 1 --seeds 100"))
        self.assertRegex(text, r"100 of 100 seeds  [\d.]+ s\n")

    def test_only_the_first_failure_has_a_verdict_unless_verbose(self):
        self.write("echo", ECHO.format(statement="value = 0"))
        self.assertEqual(self.dlab("test echo -j 1", status=1).count("  ✗ echo/"), 1)
        self.assertGreater(self.dlab("test echo -j 1 -v", status=1).count("  ✗ echo/"), 1)

    def test_many_long_prints_keep_both_ends(self):
        self.write("echo", ECHO.format(statement="value = [print(f'line{i}', 'x' * 500) for i in range(100)] and 0"))
        output = self.dlab("test echo -t one", status=1, env=COLUMNS)
        verdict = output[output.index("  ✗ echo/one"):output.index("0 of 1 tests")].splitlines()
        self.assertLessEqual(len(verdict), 22)
        self.assertRegex(output.unwrapped, r"n1 printed: line0 .*\(\d+ more lines\).* n1 printed: line99 ")

    def test_the_faults_are_found_only_for_the_whole_verdict(self):
        test = f"test broadcast -t loss --seed 3 -j 1 {{}} {wrong('broadcast/fire_and_forget')}"
        for options, is_found in ("", False), ("--json out.json", True), ("-v", True), ("-v --no-shrink", False):
            said = self.says(test.format(options), 1, env={"DLAB_NO_SHRINK": "0"})
            self.assertEqual("the failure depends on" in said, options == "-v", options)
            self.assertEqual("the failure depends on" in self.says("replay --evidence"), is_found, options)
        self.assertIn("depends_on", json.loads((self.work / "out.json").read_text())["tests"][0])

    def test_a_print_does_not_change_the_run(self):
        (self.work / "loud.py").write_text(LOUD.format(sdk=ROOT / "core/sdk/python"))
        for lab in "paxos", "quorum":
            runs = []
            for words in "", "loud.py":
                self.dlab(f"test {lab} -t storm --seed 11 -n 4 -j 1 --json out.json -- "
                          f"python3 {words} {ROOT}/solutions/{lab}/python/{lab}.py")
                runs.append(json.loads((self.work / "out.json").read_text())["tests"][0]["runs"])
            for quiet, loud in zip(*runs):
                self.assertGreater(loud["events"], quiet["events"])
                self.assertEqual((loud["messages"], loud["virtual_ns"]), (quiet["messages"], quiet["virtual_ns"]))

    def test_commands_wrap_a_verdict_alike(self):
        test = f"test broadcast -t loss --seed 3 -j 1 {{}} {wrong('broadcast/fire_and_forget')}"
        expected = field(self.dlab(test.format(""), status=1, env=COLUMNS), "expected")
        self.assertGreater(expected.count("\n"), 1)
        for command, status in (test.format("-v"), 1), ("replay --evidence", 0), ("shrink --budget 1", 0):
            self.assertEqual(field(self.dlab(command, status=status, env=COLUMNS), "expected"), expected, command)

    def test_the_missing_value_is_followed(self):
        nodes = (ROOT / "tests/wrong/quorum").glob("*.py")
        node = next(path for path in nodes if "more than it sent" in path.read_text())
        said = self.says(f"test quorum -t handoff-down -j 1 -v --json out.json -- python3 {node}", 1)
        explanation = json.loads((self.work / "out.json").read_text())["tests"][0]["runs"][0]["explanation"]
        decisive, = (line for line in explanation["story"] if line.get("decisive"))
        self.assertRegex(decisive["text"], r"-> n[45] .*70002")  # the fallback node
        self.assertIn("value 70002 first appears", said)
        self.assertNotIn("70001 first appears", said)
        self.assertRegex(said, r" nodes (n\d, )*n[45]")

    def test_a_number_that_the_nodes_count_through_is_not_followed(self):
        for position, is_followed in ("0", True), ("[value - 1, value + 1]", False):
            self.write("broadcast", COUNTING.format(position=position))
            said = self.says("test broadcast -t five-nodes -j 1 -v", 1)
            self.assertEqual(bool(re.search(r"value \d{1,5} first appears", said)), is_followed, said)

    def test_advice_about_a_loss_needs_one(self):
        said = self.says(f"test causal -t deps-independent -j 1 {wrong('causal/reuses_a_version')}", 1)
        self.assertIn(" diagnosis a resent copy", said)
        self.assertNotIn("timer", said[said.index(" diagnosis "):said.index(" rule ")])

    def test_a_doubled_partition_is_not_a_doubled_page(self):
        said = self.says(f"test mapreduce -t one-count -j 1 {wrong('mapreduce/doubles_one_partition')}", 1)
        self.assertIn("exactly twice their count", said)
        self.assertNotRegex(said, r"page \d+ is counted")

    def test_shrink_says_that_scripted_requests_remain(self):
        self.dlab(f"test stream -t sink-crash -j 1 {wrong('stream/commits_twice')}", status=1)
        self.assertRegex(self.says("shrink --budget 4"), r"The test's \d+ scripted requests remain")


if __name__ == "__main__":
    main()
