#!/usr/bin/env python3
"""`make bench ONLY=storms`: its halves, what it counts as a catch, and how it continues. It runs no held-out node."""
import json
import os
import sys
from unittest import mock

from harness import BUILD, DLAB, ROOT, Case, main, run

os.environ["BUILD"] = str(BUILD)
sys.path.append(str(ROOT / "tests/bench"))
import part_storms
import storm_sample
from run import all_parts
from storm_sample import HELD_OUT, STUDIED, Node

WRONG = sorted(ROOT.glob("tests/wrong/*/*.py"))
CORRECT = Node("echo", ROOT / "solutions/echo/python/echo.py", "one")
OTHER = Node("cap", ROOT / "solutions/cap/python/cap.py", "other")
# Its runs pass, except those in script.json. It logs each call of `test`.
SCRIPTED_DLAB = """#!/usr/bin/env python3
import json, os, pathlib, sys
here, words = pathlib.Path(__file__).parent, sys.argv
if words[1] == "list":
    tests = [{"id": name} for name in ("one", "ring-storm", "storm")]
    print(json.dumps({"labs": [{"id": "echo", "tests": tests[::2]}, {"id": "cap", "tests": tests}]}))
    sys.exit()
test, first, count, report = (words[words.index(flag) + 1] for flag in ("-t", "--seed", "--seeds", "--json"))
with open(here / "calls", "a") as calls:
    print(words[2], test, first, os.environ["DLAB_STORMS_WITHOUT"], file=calls)
script, runs = json.loads((here / "script.json").read_text()), []
for seed in range(int(first), int(first) + int(count)):
    runs.append({"seed": seed, "verdict": "passed", "timed_out": False, "start_failed": False, "events": 10 * seed,
                 "kind": "safety", "rule": "agreement", **script.get(f"{words[2]} {test} {seed}", {})})
    if runs[-1]["verdict"] != "passed":
        break
pathlib.Path(report).write_text(json.dumps({"tests": [{"id": test, "runs": runs}]}))
sys.exit({"passed": 0, "error": 3, "interrupted": 130}.get(runs[-1]["verdict"], 1))
"""
FAILED = {"verdict": "failed"}
UNSAFE, CRASHING = "echo/rounds_numbers", "echo/dies_without_echo"


class Halves(Case):
    def test_each_node_with_a_directed_test_is_in_one_half(self):
        studied, held_out = ({node.name for node in storm_sample.candidates(WRONG, half)}
                             for half in (STUDIED, HELD_OUT))
        directed = [path for path in WRONG if not path.read_text().split()[2].endswith("storm")]
        self.assertEqual((len(studied | held_out), len(studied & held_out)), (len(directed), 0))
        self.assertAlmostEqual(len(held_out) / len(directed), 0.5, delta=0.05)
        self.assertLessEqual(storm_sample.ANALYSED, studied)

    def test_the_halves_and_their_order_never_change(self):
        paths = [self.folder / "lab" / f"{letter}.py" for letter in "abcdefgh"]
        paths[0].parent.mkdir()
        for path in paths:
            path.write_text("# test: one\n")
        halves = ["".join(node.path.stem for node in storm_sample.candidates(paths, half))
                  for half in (STUDIED, HELD_OUT)]
        self.assertEqual(halves, ["afcge", "dbh"])


class Scripted(Case):
    def measure(self, script, nodes, storms=50):
        """Sets self.calls."""
        dlab, calls = self.folder / "dlab", self.folder / "calls"
        if not dlab.exists():
            dlab.write_text(SCRIPTED_DLAB)
            dlab.chmod(0o755)
        calls.write_text("")
        (self.folder / "script.json").write_text(json.dumps(script))
        outcomes = part_storms.measure(part_storms.Results(self.folder / "results"), dlab, nodes, storms, jobs=1)
        self.calls = calls.read_text().splitlines()
        return outcomes

    def test_only_a_verdict_on_the_node_is_a_catch(self):
        script = {"echo storm 2": {"verdict": "unknown"}, "echo storm 3": {"verdict": "error"},
                  "echo storm 5": {**FAILED, "timed_out": True}, "echo storm 6": {**FAILED, "start_failed": True},
                  "echo storm 12": FAILED}
        for storms, seed in (11, None), (12, 12):
            [outcome] = self.measure(script, [CORRECT], storms)
            self.assertEqual(((outcome["caught"] or {}).get("seed"), outcome["no_verdict"]), (seed, 4))
            self.assertEqual(self.calls, [f"echo storm {first} one" for first in (1, 3, 4, 6, 7)])

    def test_the_lower_seed_of_two_tests_counts(self):
        for storms, seed, expected in (50, 4, ("storm", 4)), (51, 30, ("ring-storm", 20)):
            [outcome] = self.measure({"cap ring-storm 20": FAILED, f"cap storm {seed}": FAILED}, [OTHER], storms)
            self.assertEqual((outcome["caught"]["test"], outcome["caught"]["seed"]), expected)

    def test_it_continues_after_an_interruption_but_not_with_another_build(self):
        with self.assertRaises(part_storms.Unmeasured):
            self.measure({"echo storm 7": FAILED, "cap storm 3": {"verdict": "interrupted"}}, [CORRECT, OTHER])
        first, second = self.measure({}, [CORRECT, OTHER])
        self.assertEqual((first["caught"]["seed"], second["caught"]), (7, None))
        self.assertEqual(self.calls, ["cap ring-storm 1 other", "cap storm 1 other"])
        (self.folder / "dlab").write_text(SCRIPTED_DLAB + "# another build\n")
        self.assertIsNone(self.measure({}, [CORRECT])[0]["caught"])

    def test_the_figures(self):
        catches = [{"seed": seed, "events": 10 * seed, "kind": "safety"} for seed in (10, 11, 50, 51, 500)]
        report = mock.Mock()
        part_storms.summarize(report, "main path", [{"caught": one, "no_verdict": 1, "cpu": 2}
                                                    for one in (*catches, None)], 500, part_storms.GOALS)
        self.assertEqual([call.args[1] for call in report.line.mock_calls],
                         ["16%, 1 of 6 nodes", "500 (median)", "0", "6", "12 s"])
        self.assertEqual([call.args[1:3] for call in report.at_least.mock_calls], [(50, 85), (83, 95)])


class Real(Case):
    def test_a_correct_node_is_not_caught(self):
        outcome = part_storms.storm(DLAB, CORRECT, ["storm"], 2)
        self.assertEqual((outcome["caught"], outcome["no_verdict"]), (None, 0))

    def test_the_sample_has_only_unsafe_nodes(self):
        nodes = [node for node in storm_sample.candidates(WRONG, STUDIED) if node.name in (CRASHING, UNSAFE)]
        sample = part_storms.unsafe_sample(part_storms.Results(self.folder), nodes, 2)
        self.assertEqual((len(nodes), [node.name for node in sample]), (2, [UNSAFE]))

    def test_it_runs_when_it_is_named(self):
        self.assertNotIn("storms", all_parts()[1])
        said = run(sys.executable, ROOT / "tests/bench/run.py", "storms",
                   env={"BENCH_TINY": "1", "BENCH_RESULTS": str(self.folder)})
        self.assertRegex(said, r"main path: caught within 2 storms +100%, 1 of 1 nodes")


if __name__ == "__main__":
    main()
