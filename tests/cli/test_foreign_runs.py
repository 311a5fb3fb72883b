#!/usr/bin/env python3
"""A run of another release or build either repeats, or is named as such. The node is not blamed."""
import re
import shutil
import subprocess

from harness import ROOT, SOAK, main
from learner_fixtures import LearnerTest

RUN = ".dlab/runs/exactly-once.storm.sim.1.db"
SAME_NODE = "-- python3 exactly-once/exactly-once.py"
CORRECT_NODE = f"-- python3 '{ROOT}/solutions/exactly-once/python/exactly-once.py'"
BLAME = r"(?i)(node|code) has changed|not deterministic"


class SecondRelease(LearnerTest):
    commit, origin = "9864480", "another release made this run (dlab 0.2.0; this is dlab "

    def setUp(self):
        super().setUp()
        self.unpack(f"{self.commit}-failure")

    def assert_names_origin(self, output):
        self.assertIn(self.origin, output)
        self.assertNotRegex(output, BLAME)

    def test_a_seed_that_still_fails_is_shrunk(self):
        if self.commit != SecondRelease.commit and not SOAK:
            self.skipTest("the same path as for the second release; runs with DLAB_SOAK=1")
        output = self.says(f"shrink {RUN} {SAME_NODE}")
        self.assert_names_origin(output)
        self.assertIn("Leaving out any one of these", output)

    def test_a_seed_that_passes_now(self):
        self.assert_names_origin(self.says(f"shrink {RUN} {CORRECT_NODE}", status=1))

    def test_a_run_that_does_not_repeat(self):
        self.assert_names_origin(self.says(f"replay --again {RUN} {CORRECT_NODE}", status=1))

    def test_a_fork_warns(self):
        self.assert_names_origin(self.says(f"run --from {RUN} --at 0.01 {SAME_NODE}"))

    def test_the_debugger_names_the_origin_of_a_divergence(self):
        node = self.work / "exactly-once/exactly-once.py"
        node.write_text(node.read_text().replace('"add_ok"', '"add_ok", "more": 1'))
        output = self.says(f"debug {RUN} --node n1 {SAME_NODE}", typed="quit\n")
        self.assertIn("diverges from the recording", output)
        self.assert_names_origin(output)


class LastBuildOfThatNumber(SecondRelease):
    commit = "e03e90db"


class ThisRelease(LearnerTest):
    def setUp(self):
        super().setUp()
        self.unpack("e03e90db-failure")
        self.dlab("test exactly-once -t storm --seed 1 -j 1", status=1)
        self.meta = dict(self.sql(RUN, "SELECT key, value FROM meta"))

    def test_the_file_records_version_and_build_in_format_1(self):
        self.assertEqual(self.dlab("--version"), f"dlab {self.meta['dlab']}\n")
        self.assertRegex(self.meta["build"], "^[0-9a-f]{12}$")
        self.assertEqual(self.sql(RUN, "PRAGMA user_version"), [(1,)])

    def test_in_the_same_build_a_difference_comes_from_the_node(self):
        for command in "shrink", "replay --again":
            output = self.says(f"{command} {RUN} {CORRECT_NODE}", status=1)
            self.assertRegex(output, BLAME)
            self.assertNotIn("made this run", output)

    def test_another_build(self):
        for stored, shown in ("0123456789ab", "0123456789ab"), ("\x1b[2J", "unknown"):
            self.sql(RUN, "UPDATE meta SET value = ? WHERE key = 'build'", [stored])
            self.assertIn("the same run again", self.says(f"replay --again {RUN}"))
            for command in "shrink", "replay --again":
                output = self.says(f"{command} {RUN} {CORRECT_NODE}", status=1)
                self.assertIn(f"made this run (build {shown}; this is build {self.meta['build']})", output)
                self.assertNotRegex(output, BLAME)

    def test_the_compose_file_names_this_image(self):
        self.assertIn(f"image: dlab-agent:{self.meta['dlab']}\n", (ROOT / "docker/compose.yaml").read_text())


class BuildId(LearnerTest):
    def source_hash(self, tree, build):
        header = self.top / build / "source_hash.h"
        subprocess.run(["make", "-s", "-C", tree, f"BUILD={header.parent}", header], check=True)
        return re.search('"([0-9a-f]{12})"', header.read_text())[1], header.stat().st_mtime_ns

    def test_it_depends_on_the_sources_alone(self):
        copy = self.top / "tarball"
        for folder in "core", "labs", "tui", "docker":
            shutil.copytree(ROOT / folder, copy / folder)
        shutil.copy(ROOT / "Makefile", copy)
        first = self.source_hash(copy, "out")
        self.assertEqual(first[0], self.source_hash(ROOT, "other")[0])
        source = copy / "labs/echo/echo.c"
        source.touch()
        self.assertEqual(self.source_hash(copy, "out"), first)
        source.write_text(source.read_text() + "\n")
        changed = self.source_hash(copy, "out")[0]
        source.unlink()
        self.assertEqual(len({first[0], changed, self.source_hash(copy, "out")[0]}), 3)

    def test_one_file_includes_it(self):
        users = [path.name for folder in ("core", "labs", "tui", "docker") for path in (ROOT / folder).rglob("*.[ch]")
                 if b'"source_hash.h"' in path.read_bytes()]
        self.assertEqual(users, ["build_id.c"])


if __name__ == "__main__":
    main()
