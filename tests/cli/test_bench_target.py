#!/usr/bin/env python3
"""`dlab bench --target`, and the lessons' "Make it fast".

tests/right/LAB/meets_target.py, or .c, is a correct node that meets its lab's target. Meeting it takes all storms,
so without DLAB_SOAK=1 only the node's throughput is checked here."""
import json
import re
import shutil
import sqlite3
import sys

from harness import ROOT, SOAK, Case, dlab, main, soak_only

sys.path.insert(0, str(ROOT / "tests/labs"))
from lab import Lab  # noqa: E402

LABS = {row["id"]: Lab(row) for row in json.loads(dlab("list", "--json").stdout)["labs"]}
SECTION = re.compile(r"^## Make it fast\n(.*?)^## ", re.M | re.S)
SECTIONS = {path.parent.name: " ".join(found[1].split())
            for path in sorted(ROOT.glob("stages/*/*/guide.md")) if (found := SECTION.search(path.read_text()))}
BATCHES = ROOT / "tests/right/raft-kv/batches.py"
CHEAT = f'''import sys
sys.dont_write_bytecode = True
sys.path.insert(0, {str(BATCHES.parent)!r})
from batches import Batches, raft_kv


class Cheat(Batches):
%s


raft_kv.main(Cheat)
'''
# It saves once it has had a large batch, so only the lab's tests can find this.
SKIPS_SAVES = '''
    def save_log(self):
        if any(len(entry["op"] or []) > 15 for entry in self.log):
            super().save_log()
'''
WAITS_FOR_NO_FOLLOWER = '''
    def advance_commit(self):
        self.set_commit(self.last_index())
'''
# The runs with faults use further keys. The node then writes a file that its argument names, and fails that run.
IS_EDITED_DURING_THE_CHECKS = '''
    def on_request(self, msg):
        if msg["body"]["key"] >= 16:
            open(__file__.replace("node.py", sys.argv[1] + ".py"), "w").close()
            sys.exit(1)
        super().on_request(msg)
'''


def share(point, activity, kind=None):
    return sum(one["percent"] for one in point["busiest"]["activities"]
               if (one["activity"], one.get("type")) == (activity, kind)) / 100


class TargetCase(Case):
    stderr = None

    def bench(self, *words, node=(), status=1, **more):
        command = ["--", *node] if node else []
        output = self.dlab("bench", *words, "--json", "--no-reference", "-j", "1", *command, status=status, **more)
        return json.loads(output.stdout)

    def build(self, lab, language, source):
        if language == "go" and not shutil.which("go"):
            self.skipTest("go is not installed")
        command, error = LABS[lab].build(language, source)
        self.assertFalse(error)
        return command

    def same_conditions(self, lab):
        """The options that the error message offers in place of --target."""
        refusal = dlab("bench", lab, "--target", "--seed", "2", cwd=self.work, status=2)
        return re.search(rf"^  dlab bench {lab} (.*)", refusal.stderr, re.M)[1].split()


class Lessons(TargetCase):
    def test_the_labs_with_a_target_are_those_with_the_section(self):
        refusal = dlab("bench echo --target", cwd=self.work, status=2)
        self.assertEqual(sorted(refusal.stderr.splitlines()[0].rpartition(": ")[2].split(", ")), sorted(SECTIONS))
        self.assertGreaterEqual(len(SECTIONS), 2)

    def test_every_figure_comes_from_a_run(self):
        for lab, section in SECTIONS.items():
            with self.subTest(lab):
                report = self.bench(lab, "--target")
                point, = report["points"]
                reads, hot = report["reads_percent"], report["hot_percent"]
                phrases = [f"{report['target']['requests_per_second']:,} requests per second",
                           f"{point['nodes']} nodes", f"{point['clients']} clients",
                           f"{reads}% of the requests are gets" if reads else "only write",
                           f"serves about {float(format(point['requests_per_second'], '.2g')):,.0f}.",
                           "0.25 ms for each message", "1 ms for one sync",
                           *([f"{hot}% of all requests go to one hot key"] if hot else []),
                           *(f'{name} "{value}"' for name, value in point["settings"].items())]
                for phrase in phrases:
                    self.assertIn(phrase, section)
                    section = section.replace(phrase, "")
                self.assertNotRegex(section, r"\d")
                self.assertEqual(report["faults"], [])

    def test_the_costs_and_the_example_in_the_manual(self):
        """The reference's leader receives each write in a step that saves."""
        point, = self.bench("raft-kv", "--target")["points"]
        request_ms = 1000 / point["requests_per_second"]
        self.assertAlmostEqual(share(point, "syncing") * request_ms, 1, delta=0.05)
        self.assertAlmostEqual(share(point, "receiving", "write") * request_ms, 0.25, delta=0.02)
        ending = self.dlab("bench raft-kv --target -j 1", status=1).split("\n\n")[-1]
        self.assertIn(f"$ dlab bench raft-kv --target\n...\n{ending}```", (ROOT / "stages/manual/bench.md").read_text())

    def test_every_reference_misses_by_a_factor_of_two(self):
        for lab in SECTIONS:
            for source in (path for name in ("c", "go", "python") for path in ROOT.glob(f"solutions/{lab}/{name}")):
                with self.subTest(f"{lab} in {source.name}"):
                    report = self.bench(lab, "--target", node=self.build(lab, source.name, source))
                    target = report["target"]
                    self.assertEqual((target["is_met"], target["outcome"]), (False, "too_slow"))
                    self.assertLessEqual(2 * report["points"][0]["requests_per_second"], target["requests_per_second"])

    def test_a_correct_node_meets_the_target(self):
        nodes = sorted(ROOT.glob("tests/right/*/meets_target*.*"))
        if not nodes:
            self.skipTest("tests/right has no meets_target node")
        for source in nodes:
            lab = source.parent.name
            with self.subTest(lab):
                node = self.build(lab, {".c": "c", ".py": "python"}[source.suffix], source)
                point, = self.bench(lab, *self.same_conditions(lab), node=node, status=0)["points"]
                target = int(re.search(r"([\d,]+) requests per second", SECTIONS[lab])[1].replace(",", ""))
                self.assertGreaterEqual(point["requests_per_second"], target)
                if SOAK:
                    self.assertTrue(self.bench(lab, "--target", node=node, status=0)["target"]["is_met"])

    def test_hints_come_one_at_a_time(self):
        for lab in SECTIONS:
            for level in 1, 2, 3:
                hint = self.dlab("hint", lab, "--target")
                self.assertIn(f"hint {level} of 3", hint)
                self.assertEqual(f"`dlab hint {lab} --target`" in hint, level < 3)
        for words in "echo --target", "shard storm --target", "shard --target --rule":
            self.assertEqual(dlab(f"hint {words}", cwd=self.work, status=2).stdout, "")


class Command(TargetCase):
    def cheat(self, method, path="node.py"):
        (self.work / path).write_text(CHEAT % method)
        return ["python3", path]

    def test_options_cannot_change_the_conditions(self):
        for name, value in {"nodes": "1", "clients": "8", "reads": "100%", "hot": "0%", "fault": "slow n1 off",
                            "set": "a=1", "test": "map", "for": "1ms", "seed": "2"}.items():
            refusal = dlab("bench", "raft-kv", f"--{name}", value, "--target", cwd=self.work, status=2)
            self.assertEqual(refusal.stdout, "")
            self.assertIn(f"--{name} ", refusal.stderr.splitlines()[0])

    def test_the_offered_command_has_the_same_conditions(self):
        for lab in SECTIONS:
            fixed = self.bench(lab, "--target")
            del fixed["target"]
            point, = fixed.pop("points")
            length = f"{point['to_ms'] - point['from_ms'] - 1}ms"
            offered = self.bench(lab, *self.same_conditions(lab), "--for", length, status=0)
            self.assertEqual(offered.pop("points"), [point])
            self.assertEqual(offered, fixed)

    def test_a_node_without_figures_misses(self):
        report = self.bench("raft-kv", "--target", node=self.cheat("    on_request = staticmethod(sys.exit)"))
        self.assertEqual((report["target"]["is_met"], report["target"]["outcome"]), (False, "no_result"))

    def test_skipping_replicas_does_not_meet_it(self):
        target = self.bench("raft-kv", "--target", node=self.cheat(WAITS_FOR_NO_FOLLOWER))["target"]
        self.assertFalse(target["is_met"])
        self.assertIn(target["outcome"], ("no_result", "failed_under_load"))

    def test_skipping_saves_does_not_meet_it_despite_an_earlier_pass(self):
        """The course has only the part without crashes, and the workspace has passed every test before the edit."""
        course = self.folder / "course"
        course.mkdir()
        (course / "course.txt").write_text("course: 1\ntitle: Stores\nassignment: raft-kv\nparts: map\npoints: 10\n")
        self.dlab("new work --lang python --course course")
        self.work /= "work"
        self.dlab("test raft-kv -t map-check")
        progress = self.work / ".dlab/progress.db"
        with sqlite3.connect(progress) as db:
            db.executemany("REPLACE INTO tests VALUES('raft-kv', ?, 1, 1, 1, 'PASS', '', 1, 1)",
                           [(test,) for test in LABS["raft-kv"].tests_of(None)])
        self.cheat(SKIPS_SAVES, "raft-kv/raft-kv.py")
        report = self.bench("--target", cwd="raft-kv")
        self.assertNotIn("is_untested", report)
        target = report["target"]
        self.assertEqual((target["is_met"], target["outcome"]), (False, "failed_tests"))
        self.assertEqual(LABS["raft-kv"].part_of(target["failed_test"]), "read")
        with sqlite3.connect(progress) as db:
            self.assertEqual(db.execute("SELECT DISTINCT attempts, last_verdict FROM tests").fetchall(), [(1, "PASS")])

    def test_an_edit_during_the_checks_is_noticed(self):
        node = self.cheat(IS_EDITED_DURING_THE_CHECKS + "# import first_module\n")
        (self.work / "first_module.py").write_text("import library.second_module\n")
        for path, outcome in {"library/second_module": "code_changed", "library/unused": "failed_under_load",
                              "drafts/node": "failed_under_load"}.items():
            (self.work / path).parent.mkdir(exist_ok=True)
            target = self.bench("raft-kv", "--target", node=[*node, path])["target"]
            self.assertEqual((target["is_met"], target["outcome"]), (False, outcome), path)

    @soak_only
    def test_meeting_it_takes_all_storms(self):
        output = self.dlab("bench", "raft-kv", "--target", "--no-reference", "--", "python3", BATCHES)
        self.assertIn("storm, 500 seeds", output)
        self.assertIn(" is met: ", output.unwrapped)


if __name__ == "__main__":
    main()
