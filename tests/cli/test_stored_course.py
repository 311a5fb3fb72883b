#!/usr/bin/env python3
"""What commit e03e90db stored still opens, and pbft joins the main path without moving any learner."""
import json
import re
import shutil

from harness import main
from learner_fixtures import LearnerTest


class Learners(LearnerTest):
    def setUp(self):
        super().setUp()
        self.unpack("e03e90db-course")
        self.work = self.top / "workspace"

    def become(self, learner):
        shutil.rmtree(self.work / ".dlab")
        shutil.copytree(self.top / "learners" / learner, self.work / ".dlab")

    def finish(self, *names):
        labs = self.labs()
        self.sql(".dlab/progress.db", "DELETE FROM violations")
        self.sql(".dlab/progress.db", "INSERT OR REPLACE INTO tests VALUES(?, ?, 1, 1, 1, 'PASS', '', 1, 1)",
                 *[(name, test["id"]) for name in names for test in labs[name]["tests"]])

    def assert_road(self, *names):
        for name in names:
            self.assertEqual(self.current_lab(), name)
            self.finish(name)

    def planned(self):
        return list(dict.fromkeys(re.findall(r"\] \*\*([\w-]+)\*\*", self.dlab("plan --months 6"))))

    def test_every_learner_keeps_their_lab_and_points(self):
        for folder in sorted((self.top / "learners").iterdir()):
            with self.subTest(folder.name):
                self.become(folder.name)
                lab = re.search(r'Now: test "\S+" of (\S+):', (folder / "next.txt").read_text())[1]
                self.assertEqual([self.current_lab(), self.current_lab()], [lab, lab])
                points = json.loads((folder / "points.json").read_text())
                self.assertEqual({name: lab["earned"] for name, lab in self.labs().items() if name in points}, points)

    def test_before_that_point_pbft_follows_crdt(self):
        self.become("at-raft")
        road = ["raft", "raft-kv", "swim", "two-phase-commit", "mapreduce", "crdt", "pbft", "kafka", "kademlia"]
        self.assertEqual(self.planned(), road)
        self.assertNotIn("also includes", self.says("next"))
        self.assert_road(*road, "chat")

    def test_past_that_point_pbft_ends_the_main_path(self):
        for learner in "before-kafka", "in-kafka":
            self.become(learner)
            self.assertEqual(self.planned(), ["kafka", "kademlia", "pbft"])
            self.assertIn("The main path also includes pbft. `dlab next pbft`", self.says("next"))
            self.assert_road("kafka", "kademlia", "pbft", "chat")

    def test_after_the_main_path_pbft_follows_the_current_elective(self):
        for learner, elective, following in ("finished", "chat", "election"), ("finished-chose-paxos", "paxos", "chat"):
            self.become(learner)
            self.assert_road(elective, "pbft", following)

    def test_after_an_elective_a_learner_returns_to_their_place(self):
        self.become("chose-chat")
        self.assert_road("chat", "kafka")
        self.become("chose-pbft")
        self.assert_road("pbft", "raft")

    def test_a_choice_made_as_the_first_command(self):
        for chosen in "pbft", "paxos":
            self.become("in-kafka")
            self.assertIn(f" of {chosen}:", self.says(f"next {chosen}"))
            self.assert_road(chosen, "kafka")

    def test_a_test_as_the_first_command_fixes_the_place(self):
        self.become("at-raft")
        self.dlab("test echo -t one")
        self.assertNotIn("postponed", (self.work / ".dlab/next.json").read_text())

    def test_a_workspace_without_pbft_is_told(self):
        self.become("in-kafka")
        settings = json.loads((self.work / "dlab.json").read_text())
        del settings["labs"]["pbft"]
        (self.work / "dlab.json").write_text(json.dumps(settings))
        self.assertEqual(self.current_lab(), "kafka")
        self.assertIn("`dlab next pbft` starts it", self.says("next"))
        self.assertIn("Its starter is pbft/pbft.py", self.says("next pbft"))
        self.assert_road("pbft", "kafka")

    def test_a_new_learner_takes_pbft_in_its_place(self):
        shutil.rmtree(self.work / ".dlab")
        self.dlab("test echo -t one")
        path = [name for name, lab in self.labs().items() if not lab["elective"]]
        self.finish(*path[:path.index("pbft")])
        self.assert_road("pbft", "kafka")

    def test_hints_run_and_scenario(self):
        self.assertIn("hint 2", self.dlab("hint echo one"))
        self.assertIn("echo_ok", self.dlab("replay echo/one"))
        self.assertIn("the same run again", self.dlab("replay --again echo/one -- python3 echo/echo.py"))
        self.assertIn("echo=again", self.dlab("demo saved.scenario --plain -- python3 echo/echo.py"))

    def test_gradebook(self):
        self.work = self.top
        rows = "SELECT * FROM grades ORDER BY who, n"
        before = self.sql("grades/grades.db", rows)
        self.assertEqual(self.sql("grades/grades.db", "PRAGMA user_version"), [(2,)])
        self.dlab("grade --merge grades -o merged")
        after = [row[1:len(before[0])] for row in self.sql("merged/grades.db", rows)]  # n only orders the rows
        self.assertEqual(after, [row[1:] for row in before])
        self.assertEqual((self.top / "merged/grades.csv").read_text(), (self.top / "grades/grades.csv").read_text())


class Plan(LearnerTest):
    def test_six_months_give_pbft_its_weeks_and_each_lab_its_paper(self):
        plan = self.dlab("plan --months 6")
        self.assertIn(int(re.search(r"about (\d+) hours a week", plan)[1]), range(6, 13))
        self.assertIn(sum("**pbft**" in week for week in plan.split("## Week")), (2, 3))
        readings = dict(re.findall(r"\] \*\*([\w-]+)\*\*.*\n- \[ \] Further reading: (.*)", plan))
        for lab, author in ("pbft", "Castro"), ("sockets", "Stevens"), ("shard", "Karger"), ("vector", "Mattern"):
            self.assertIn(author, readings[lab])
        self.assertEqual(plan.count("[The Google File System]"), 1)
        self.assertNotIn("[The Byzantine Generals Problem]", plan)  # the paper of an elective


if __name__ == "__main__":
    main()
