#!/usr/bin/env python3
"""The main path, electives and prerequisites, and labs that a workspace gets when they are first asked for."""
import contextlib
import json
import re
import shutil
import sqlite3

from harness import ROOT, Case, main


class Roadmap(Case):
    def setUp(self):
        super().setUp()
        self.labs = {lab["id"]: lab for lab in json.loads(self.dlab("list --json"))["labs"]}

    def current(self):
        return re.search(r'Now: test "\S+" of (\S+):', self.says("next"))[1]

    def finish(self, *labs):
        if not (self.work / ".dlab/progress.db").exists():
            self.dlab("test echo -t one", status=1)
        with contextlib.closing(sqlite3.connect(self.work / ".dlab/progress.db")) as db, db:
            db.execute("DELETE FROM violations")
            db.executemany("INSERT OR REPLACE INTO tests VALUES(?, ?, 1, 1, 1, 'PASS', '', 1, 1)",
                           [(lab, test["id"]) for lab in labs for test in self.labs[lab]["tests"]])

    def test_prerequisites_come_earlier_and_the_main_path_needs_no_elective(self):
        order = list(self.labs)
        self.assertEqual(self.labs["pbft"]["prerequisites"], ["raft"])
        for name, lab in self.labs.items():
            for needed in lab["prerequisites"]:
                self.assertLess(order.index(needed), order.index(name), name)
                self.assertTrue(lab["elective"] or not self.labs[needed]["elective"], name)

    def test_the_stage_pages_agree(self):
        for name, lab in self.labs.items():
            page = self.dlab(f"guide {lab['stage']} --raw")
            self.assertIn(f"| **{name}**{' (elective)' * lab['elective']} |", page)

    def test_six_months_cover_the_main_path_and_twelve_every_lab(self):
        def planned(options):
            names = re.findall(r"\] \*\*([\w-]+)\*\*(?: \(elective\))?, ", self.dlab(f"plan {options}"))
            return list(dict.fromkeys(names))
        self.dlab("new . --main-path")
        path = [name for name, lab in self.labs.items() if not lab["elective"]]
        self.assertIn(f"leaves out {len(self.labs) - len(path)} labs", self.dlab("plan --months 12"))
        self.dlab("new . --add")
        self.assertEqual(planned("--months 6"), path)
        self.assertEqual(planned("--months 12"), list(self.labs))
        self.assertEqual(planned("--months 12 --main-path"), path)
        plan = self.dlab("plan --months 12")
        self.assertIn("dlab guide capstone", plan)
        self.assertIn("**cap**, final test", plan)
        self.assertNotIn("part storm", plan)
        self.dlab("plan --all --main-path", status=2)

    def test_next_follows_the_lab_that_was_tested_until_it_is_done(self):
        self.dlab("new . --main-path")
        self.says("next cap")
        self.dlab("test broadcast -t five-nodes", status=1)
        self.assertEqual(self.current(), "broadcast")
        self.finish("broadcast")
        self.assertEqual(self.current(), "cap")

    def test_skipping_ahead_and_electives(self):
        self.dlab("new .")
        self.finish()
        path = [name for name, lab in self.labs.items() if not lab["elective"]]
        ahead = path[path.index("raft-kv"):]
        self.assertIn("Prerequisites not done yet: raft, exactly-once.", self.says("next raft-kv"))
        self.assertEqual(self.current(), "raft-kv")
        plan = self.dlab("plan")
        self.assertEqual(list(dict.fromkeys(re.findall(r"\] \*\*([\w-]+)\*\*, ", plan))), ahead)
        self.assertIn("chat is an elective", self.says("next chat"))
        self.assertIn("**chat** (elective)", self.dlab("plan"))
        self.finish("chat", "raft")
        self.assertIn("Prerequisites not done yet: exactly-once.", self.says("next"))
        self.finish("raft-kv")
        self.assertEqual(self.current(), ahead[1])
        self.finish(*ahead)
        self.assertEqual(self.current(), "echo")
        self.finish(*path)
        self.assertTrue(self.labs[self.current()]["elective"])
        (self.work / ".dlab/next.json").write_text("{")
        self.assertTrue(self.labs[self.current()]["elective"])

    def test_an_elective_is_added_when_it_is_tested(self):
        self.dlab("new . --main-path")
        self.assertFalse((self.work / "chat").exists())
        self.assertIn("Added the lab chat", self.dlab("test chat -x --brief", status=1))
        self.assertNotIn("Added", self.says("next chat"))

    def test_workspaces_of_earlier_releases_get_a_starter_and_keep_their_files(self):
        top = self.work
        for release in "0.1.0", "0.2.0":
            shutil.unpack_archive(ROOT / f"tests/compat/releases/{release}.tar.xz", top / release)
            self.work = top / release / "python"
            before = json.loads((self.work / "dlab.json").read_text())
            before["labs"].pop("mapreduce", None)
            shutil.rmtree(self.work / "mapreduce", ignore_errors=True)
            (self.work / "dlab.json").write_text(json.dumps(before))
            files = {p: p.read_bytes() for p in self.work.rglob("*.py")}
            self.assertIn("Its starter is mapreduce/mapreduce.py", self.says("next mapreduce"))
            self.assertEqual({p: p.read_bytes() for p in files}, files)
            after = json.loads((self.work / "dlab.json").read_text())
            del after["labs"]["mapreduce"]
            self.assertEqual(after, before)

    def test_a_workspace_without_a_language_is_left_alone(self):
        (self.work / "dlab.json").write_text('{"labs": {"echo": {"run": ["./mine"]}}}')
        self.assertIn("no entry for raft", self.says("next raft", status=2))
        self.assertEqual([p.name for p in self.work.iterdir()], ["dlab.json"])


if __name__ == "__main__":
    main()
