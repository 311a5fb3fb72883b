#!/usr/bin/env python3
"""The runner of the tests: no script or lab is left out, names choose suites, and times are complete."""
import contextlib
import io
import json
import math
import os
import pathlib
import re
import sys
import tempfile
import unittest
from unittest import mock

from harness import ROOT, dlab, main, run
import suites
import tiers
import times

sys.path.append(str(ROOT / "tests/labs"))
import soak

PYTHON_SUITE = """
from harness import *
class Tests(Case):
    def test_clean(self): assert "DLAB_THEME" not in os.environ and not os.listdir(Path.home())
    def test_status(self): run("false")
    def test_skip(self): self.skipTest("the reason")
    def test_subtest(self):
        with self.subTest(): self.fail()
main()
"""
DAEMON = """
import os, signal, time
signal.alarm(60)
while time.process_time() < 0.3:
    pass
with open("pid", "w") as pipe:
    print(os.getpid(), file=pipe)
signal.pause()
"""
SHELL_SUITE = """
source ./harness.bash
holds clean test -z "${DLAB_THEME:-}$(ls -A ~)"
expect 0 '' false
ok missing hasnt text no-such-file
skip one 'the reason'
finish
"""


def work(chosen):
    return [(suite.name, lab) for suite in chosen for lab in suite.labs or [""]]


class Tiers(unittest.TestCase):
    def test_every_script_is_in_a_tier(self):
        run = {word for tier in tiers.TIERS.values() for suite in tier() for word in suite.command}
        folders = {path.name for path in tiers.TESTS.iterdir() if path.is_dir()}
        folders -= {"docker", "tools", "nodes"}  # make runs the first two, and nodes are not tests
        scripts = {tiers.TESTS / path for folder in folders for path in tiers.scripts_in(folder)}
        self.assertGreater(len(scripts), 40)
        self.assertEqual(scripts - run, set())

    def test_names_are_unique(self):
        names = [suite.name for tier in tiers.TIERS.values() for suite in tier()]
        self.assertEqual(len(names), len(set(names)))

    def test_the_recorded_times_fit_the_budgets(self):
        recorded = times.read()

        def total(*names):
            chosen = tiers.choose([suite for name in names for suite in tiers.TIERS[name]()], [])
            return times.total([recorded[suite.name] for suite in chosen if suite.name in recorded])
        # Slow cores take four times as long, and the builds come on top.
        self.assertLess(total("quick", "commit").cpu / 2, 14 * 60, ".ci/run is too long: move a suite to `slow`")
        in_turn = [recorded[suite.name] for suite in tiers.release()
                   if suite.lane in (tiers.DOCKER, tiers.ALONE) and suite.name in recorded]
        self.assertLess(total("release").cpu / 2 + times.total(in_turn).wall, 120 * 60,
                        "the suites that only a release needs should take two hours")

    def test_the_search_skips_what_it_had_no_time_for_and_goes_on_there(self):
        with tempfile.TemporaryDirectory() as folder:
            def search(*words):
                return run("python3", tiers.TESTS / "labs/soak.py", "--state", folder, "--nodes", "/c", "--storms", "0",
                           "--seeds", "10", *words, "echo", "unique-ids").stdout
            output = search("--minutes", "0")
            self.assertRegex(output, r"skipped echo/c: the time limit left 10 seeds")
            self.assertRegex(output, r"(?m)^0 passed, 0 failed, \d+ skipped$")
            turn = pathlib.Path(folder, "soak-turn")
            turn.write_text("unique-ids/c seeds")
            search("--minutes", "0")
            self.assertEqual(turn.read_text(), "unique-ids/c seeds")

    def test_the_search_shares_its_time_equally_and_reports_a_failure(self):
        lab = mock.Mock(id="lab", is_elective=True, tests_of=lambda part: ["storm"])
        played = []

        def node(name, seconds, failing_seed=0):
            def play(what, first, seeds):
                played.extend((name, seed) for seed in range(first, first + seeds))
                return mock.Mock(status=first <= failing_seed < first + seeds, wall=seconds * seeds, text="its verdict")
            one = soak.Search(lab, name, "c", None, None, mock.Mock(storms=50, seeds=0))
            one.play = play
            return one
        nodes = [node("lab/slow", 5), node("lab/wrong", 0.01, failing_seed=40), node("lab/c", 0.01)]
        with tempfile.TemporaryDirectory() as folder, mock.patch.object(soak, "CORES", 2):
            failed = soak.search(nodes, 1, math.inf, pathlib.Path(folder, "turn"))
        self.assertEqual(failed, {"lab/wrong": "its verdict"})
        self.assertEqual([name for name, _ in played[:53]], ["lab/c"] * 50 + ["lab/slow"] * 2 + ["lab/wrong"])
        self.assertEqual([seed for name, seed in played if name == "lab/slow"], list(range(1, 51)))

    def test_a_name_is_a_lab_or_part_of_a_name(self):
        def chosen(tier, *names):
            return work(tiers.choose(list(tier()), names))
        self.assertEqual(chosen(tiers.quick, "raft"),
                         [("labs/check-labs.py --texts", "raft"), ("labs/check-labs.py --short", "raft")])
        self.assertEqual(chosen(tiers.quick, "raft_rul"), [("unit/test_raft_rules", "")])
        self.assertEqual(chosen(tiers.commit, "cheapest", "swim"), [("labs/check-labs.py --cheapest", "swim")])
        self.assertNotIn(("labs/check-labs.py --short", "raft"), chosen(tiers.quick))
        self.assertRaises(LookupError, chosen, tiers.quick, "raft", "no such suite")

    def test_a_name_of_another_tier_leads_to_its_command(self):
        refusal = run("python3", tiers.TESTS / "suites.py", "quick", "--only", "cli/test_course", status=2)
        self.assertIn("make test-all", refusal)

    def test_every_lab_and_node_is_checked(self):
        labs = {lab["id"] for lab in json.loads(dlab("list --json").stdout)["labs"]}

        def checked(tier, depth):
            return {lab for suite, lab in work(tier()) if suite.startswith(f"labs/check-labs.py {depth}")}
        self.assertEqual(checked(tiers.commit, "--c-reference"), labs)
        self.assertEqual(checked(tiers.slow, "--correct") | checked(tiers.release, "--correct"), labs)
        self.assertEqual(checked(tiers.slow, "--cheapest"), labs)
        self.assertEqual(checked(tiers.release, "--release"), labs)
        for top in tiers.TESTS / "right", tiers.TESTS / "wrong":
            self.assertLessEqual({path.relative_to(top).parts[0] for path in top.rglob("*.py")}, labs)

    def test_ci_adds_up_both_steps_and_fails_with_either(self):
        with tempfile.TemporaryDirectory() as folder:
            make = pathlib.Path(folder, "make")
            make.write_text('#!/bin/sh\necho "made $1"; echo "2 passed, 0 failed, 1 skipped"; [ "$1" != "$BROKEN" ]\n')
            make.chmod(0o755)
            for broken, failed in ("", 0), ("test", 1), ("test-all", 1):
                output = run(ROOT / ".ci/run", env={"PATH": f"{folder}:/usr/bin:/bin", "BROKEN": broken}, status=failed)
                self.assertEqual(re.findall(r"^made (.*)", output, re.M), ["test", "test-all"])
                self.assertEqual(output.splitlines()[-1], f"4 passed, {failed} failed, 2 skipped")

    def test_an_old_node_is_refused(self):
        with tempfile.TemporaryDirectory() as folder:
            for version, status in ("24.1.0", 1), ("26.0.0", 0):
                program = pathlib.Path(folder, "node")
                program.write_text(f"#!/bin/sh\necho {version}\n")
                program.chmod(0o755)
                output = run(ROOT / "tests/tools/toolchain.sh", "node", env={"PATH": folder}, status=status)
                self.assertEqual(f"found {version}." in output, status == 1)

    def test_a_silent_suite_fails(self):
        for text in "", "all is well\n", "0 passed, 0 failed\n", "[  PASSED  ] 0 test(s).\n":
            self.assertEqual(suites.counts(text, 0), (0, 1, 0), text)
        self.assertEqual(suites.counts("2 passed, 0 failed\n", -11), (2, 1, 0))

    def test_both_harnesses_count_every_result_and_ignore_the_user(self):
        env = {"DLAB_THEME": "light", "HOME": str(ROOT)}
        for command in (["python3", "-c", PYTHON_SUITE], ["bash", "-c", SHELL_SUITE]):
            output = run(*command, cwd=tiers.TESTS, env=env, status=1).stdout
            self.assertRegex(output, r"skipped \S+: the reason\n")
            self.assertEqual(output.splitlines()[-1], "1 passed, 2 failed, 1 skipped")


class Pool(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.folder = pathlib.Path(scratch.name)

    def suite(self, name, commands, **settings):
        return tiers.Suite(name, ["sh", "-ec", f"cd {self.folder}; {commands}; echo 1 passed, 0 failed"], **settings)

    def run_all(self, *chosen):
        with contextlib.redirect_stdout(io.StringIO()):
            return suites.run_all(chosen)

    def test_the_longest_start_first_and_those_that_need_the_machine_last(self):
        recorded = {"short": times.Time(1, 1), "long": times.Time(1, 9), "alone": times.Time(1, 99)}
        lanes = {"short": tiers.DOCKER, "alone": tiers.ALONE, "long": tiers.DOCKER, "new": tiers.DOCKER}
        with mock.patch.object(times, "read", return_value=recorded):
            self.run_all(*(self.suite(name, f"echo {name} >>order", lane=lane) for name, lane in lanes.items()))
        self.assertEqual((self.folder / "order").read_text().split(), ["new", "long", "short", "alone"])

    def test_a_suite_that_waits_takes_no_place_from_those_that_compute(self):
        os.mkfifo(self.folder / "pipe")
        with mock.patch.dict(suites.LANES, {tiers.COMPUTES: 1}):
            results = self.run_all(self.suite("waits", "cat pipe", lane=tiers.WAITS, minutes=1),
                                   self.suite("computes", "echo >pipe", minutes=1))
        self.assertEqual([result.counts for result in results.values()], [(1, 0, 0)] * 2)

    def test_a_daemon_is_counted_and_ended(self):
        os.mkfifo(self.folder / "pid")
        (self.folder / "daemon.py").write_text(DAEMON)
        result = self.run_all(self.suite("daemon", "setsid -f python3 daemon.py; cat pid >left"))["daemon"]
        self.assertGreater(result.time.cpu, 0.3)
        self.assertRaises(ProcessLookupError, os.kill, int((self.folder / "left").read_text()), 0)

    def test_a_suite_that_hangs_fails(self):
        os.mkfifo(self.folder / "pipe")
        self.assertEqual(self.run_all(self.suite("hangs", "cat pipe", minutes=0.001))["hangs"].counts, (0, 1, 0))


if __name__ == "__main__":
    main()
