#!/usr/bin/env python3
"""The runner of the tests: no script is left out of the tiers or shares, names choose suites, and soak resumes."""
import contextlib
import io
import json
import math
import pathlib
import re
import sys
import tempfile
import unittest
from unittest import mock

from harness import ROOT, dlab, main, run
import suites
import tiers
from soak_progress import Progress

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
        for suites_of_a_run in tiers.soak(), (*tiers.quick(), *tiers.slower()):
            names = [suite.name for suite in suites_of_a_run]
            self.assertEqual(len(names), len(set(names)))

    def test_soak_repeats_only_the_suites_with_a_long_form(self):
        names = {suite.name for suite in tiers.soak()}
        self.assertLessEqual({"cli/polling.sh", "test_check_linear, sanitizers", "strict", "netem"}, names)
        self.assertFalse({"cli/run.sh", "test_link", "test_link, sanitizers", "layers"} & names)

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
            state = pathlib.Path(folder)
            failed = soak.search(nodes, 1, math.inf, Progress(state / "done", ROOT), state / "turn")
        self.assertEqual(failed, {"lab/wrong": "its verdict"})
        self.assertEqual([name for name, _ in played[:53]], ["lab/c"] * 50 + ["lab/slow"] * 2 + ["lab/wrong"])
        self.assertEqual([seed for name, seed in played if name == "lab/slow"], list(range(1, 51)))

    def test_a_name_is_a_lab_or_part_of_a_name(self):
        def chosen(*names):
            return work(tiers.choose(list(tiers.quick()), names))
        self.assertEqual(chosen("raft"), [("labs, their texts", "raft"), ("labs, by name", "raft")])
        self.assertEqual(chosen("cheapest", "raft"), [("labs, the cheapest wrong nodes", "raft")])
        self.assertEqual(chosen("cheapest"), [("labs, the cheapest wrong nodes", "")])
        self.assertEqual(len(chosen("costly")), len(tiers.COSTLY))
        self.assertFalse(set(chosen("costly")) & set(chosen()))
        self.assertEqual(chosen("raft-kv", "raft_rul")[1:], [("labs, by name", "raft-kv"), ("test_raft_rules", "")])
        self.assertNotIn(("labs, by name", "raft"), chosen())
        self.assertRaises(LookupError, chosen, "raft", "no such suite")

    def test_the_shares_have_everything_once(self):
        tier = list(tiers.slower())
        for count in 1, 2, 7, 16:
            shares = [tiers.take_share(tiers.choose(tier, []), number + 1, count) for number in range(count)]
            self.assertCountEqual([one for share in shares for one in work(share)], work(tier))
            self.assertEqual(sum(any("sanitized" in suite.needs for suite in share) for share in shares), 1)

    def test_every_lab_and_node_belongs_to_a_share(self):
        labs = {lab["id"] for lab in json.loads(dlab("list --json").stdout)["labs"]}
        for name in "labs, every node", "labs, every way of grading":
            self.assertEqual({lab for suite, lab in work(tiers.slower()) if suite == name}, labs)
        for top in tiers.TESTS / "right", tiers.TESTS / "wrong":
            self.assertLessEqual({path.relative_to(top).parts[0] for path in top.rglob("*.py")}, labs)

    def test_the_workflow_runs_every_share(self):
        count = int(re.search(r"^SHARES=(\d+)", (ROOT / ".ci/run").read_text(), re.M)[1])
        self.assertIn(f"share: {list(range(1, count + 1))}", (ROOT / ".github/workflows/test.yml").read_text())

    def test_ci_runs_the_common_steps_by_default_and_in_the_first_share(self):
        with tempfile.TemporaryDirectory() as folder:
            make = pathlib.Path(folder, "make")
            make.write_text('#!/bin/sh\necho "made $*"; echo "1 passed, 0 failed"\n')
            make.chmod(0o755)

            def targets(*words, status=0):
                output = run(ROOT / ".ci/run", *words, env={"PATH": f"{folder}:/usr/bin:/bin"}, status=status)
                return " ".join(re.findall(r"^made (.*)", output, re.M))
            self.assertEqual(targets("2/3"), "test-all SHARE=2/3")
            for words in [], ["1/3"]:
                self.assertRegex(targets(*words),
                                 r"^test .* test ONLY=cheapest costly test-docker test-all SHARE=\d+/\d+ -k run-lint$")
            for share in "0/3", "4/3", "3", "":
                self.assertEqual(targets(share, status=2), "")
                run("python3", tiers.TESTS / "suites.py", "--list", "--share", share, status=2)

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

    def test_only_passes_on_the_same_sources_are_not_repeated(self):
        with tempfile.TemporaryDirectory() as folder:
            root = pathlib.Path(folder)
            (root / "core").mkdir()
            ends = {"passes": "2 passed, 0 failed", "fails": "1 passed, 1 failed",
                    "skips": "0 passed, 0 failed, 1 skipped"}
            chosen = [tiers.Suite(name, ["sh", "-c", f"echo {name} >>{root}/ran; echo {end}"], alone=True)
                      for name, end in ends.items()]

            def soak():
                (root / "ran").write_text("")
                with contextlib.redirect_stdout(io.StringIO()):
                    results = suites.run_all(chosen, Progress(root / "progress.json", root))
                self.assertEqual([counts for counts, _ in results], [(2, 0, 0), (1, 1, 0), (0, 0, 1)])
                return (root / "ran").read_text().split()
            self.assertEqual(soak(), ["passes", "fails", "skips"])
            (root / "core/README.md").write_text("A document.\n")
            self.assertEqual(soak(), ["fails", "skips"])
            (root / "core/new.c").write_text("int x;\n")
            self.assertEqual(soak(), ["passes", "fails", "skips"])


if __name__ == "__main__":
    main()
