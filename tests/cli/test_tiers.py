#!/usr/bin/env python3
"""The runner of the tests: no script is left out of the tiers, names choose suites, and `make soak` resumes."""
import contextlib
import io
import pathlib
import tempfile
import unittest

from harness import ROOT, main, run
import suites
import tiers
from soak_progress import Progress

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


class Tiers(unittest.TestCase):
    def test_soak_runs_every_script(self):
        run = {word for suite in tiers.soak() for word in suite.command}
        folders = {path.name for path in tiers.TESTS.iterdir() if path.is_dir()}
        folders -= {"docker", "tools", "nodes"}  # make runs the first two, and nodes are not tests
        scripts = {tiers.TESTS / path for folder in folders for path in tiers.scripts_in(folder)}
        self.assertGreater(len(scripts), 40)
        self.assertEqual(scripts - run, set())

    def test_names_are_unique(self):
        names = [suite.name for suite in tiers.soak()]
        self.assertEqual(len(names), len(set(names)))

    def test_a_name_is_a_lab_or_part_of_a_name(self):
        def chosen(*names):
            return [suite.name for suite in tiers.choose(list(tiers.soak()), names)]
        self.assertEqual(chosen("raft"), ["lab raft"])
        self.assertEqual(chosen("raft-kv", "text, valgrind"), ["test_text, valgrind", "lab raft-kv"])
        self.assertRaises(LookupError, chosen, "raft", "no such suite")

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
            self.assertEqual(soak(), ["fails", "skips"])
            (root / "core/new.c").write_text("int x;\n")
            self.assertEqual(soak(), ["passes", "fails", "skips"])


if __name__ == "__main__":
    main()
