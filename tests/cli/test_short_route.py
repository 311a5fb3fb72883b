#!/usr/bin/env python3
"""The short route to Raft, the goals of a plan, and the recap after some days away."""
import json
import re
import shutil
import time

from harness import DLAB, ROOT, main
from learner_fixtures import ENV, WorkspaceTest
from tmux_terminal import Terminal
from waiting import eventually

ROUTE = ["echo", "raft", "raft-kv"]
DAY_S = 86400


class Learner(WorkspaceTest):
    env = {**ENV, "LC_ALL": "C.UTF-8"}

    def setUp(self):
        super().setUp()
        self.tests = {name: [test["id"] for test in lab["tests"]] for name, lab in self.labs().items()}
        self.dlab("test echo -t one -j 1", status=1)
        self.terminals = 0

    def record(self, lab, tests):
        self.sql(".dlab/progress.db", "DELETE FROM violations")
        self.sql(".dlab/progress.db", "INSERT OR REPLACE INTO tests VALUES(?, ?, 1, 1, 1, 'PASS', '', 1, ?)",
                 *[(lab, test, int(time.time())) for test in tests])

    def finish(self, *labs):
        for lab in labs:
            self.record(lab, self.tests[lab])

    def start(self):
        self.terminals += 1
        terminal = Terminal(self.folder / f"{self.terminals}.socket")
        self.addCleanup(terminal.close)
        terminal.start(self.work, [DLAB], 80, 24)
        return terminal


class ShortRoute(Learner):
    def test_it_does_not_stop_at_the_parts_of_echo_that_need_no_code(self):
        self.dlab("next --route short")
        shutil.copy(ROOT / "solutions/echo/python/echo.py", self.work / "echo")
        terminal = self.start()
        terminal.wait("echo, part")
        terminal.press("t")
        eventually(lambda: self.current_lab() == "raft", "all parts to run")

    def planned(self, options=""):
        return list(dict.fromkeys(re.findall(r"\] \*\*([\w-]+)\*\*, ", self.dlab(f"plan {options}"))))

    def test_every_command_follows_it_and_then_the_skipped_labs(self):
        skipped = [lab for lab in self.planned() if lab not in ROUTE]
        self.assertNotIn("--route", self.says("next"))
        self.finish("echo")
        self.assertIn("dlab next --route short", self.says("next"))
        self.assertNotIn("Prerequisites", self.says("next --route short"))
        for options in "", "--all":
            self.assertEqual(self.planned(options), ROUTE[1:] + skipped)
        for lab in ROUTE[1:]:
            self.assertEqual(self.current_lab(), lab)
            self.assertRegex(self.says("list"), f"Next: {lab}\\..* short route")
            screen = self.dlab("open --lesson --still -")
            self.assertRegex(screen, f"^ {lab}, part")
            self.assertNotIn("Prerequisites", screen + self.says("next"))
            self.finish(lab)
        self.assertRegex(self.says("next"), "completes the short route.* of sockets:")
        self.assertEqual(self.planned(), skipped)
        self.dlab("next swim")
        self.finish("swim")
        self.assertEqual(self.current_lab(), "two-phase-commit")

    def test_a_detour_returns_to_it_and_it_can_be_left(self):
        self.finish("echo")
        self.dlab("next --route short")
        self.dlab("next cap")
        self.assertEqual(self.current_lab(), "cap")
        self.finish("cap")
        self.assertEqual(self.current_lab(), "raft")
        self.dlab("next --route whole")
        self.assertEqual(self.current_lab(), "sockets")
        self.assertIn("Prerequisites not done yet: replication", self.says("next raft"))
        self.dlab("next --route fast", status=2)

    def test_the_screen_offers_it_after_echo(self):
        self.record("echo", [test for test in self.tests["echo"] if test != "unicode"])
        terminal = self.start()
        terminal.wait("echo, part line")
        terminal.press("R")
        terminal.wait("next --route")
        shutil.copy(ROOT / "solutions/echo/python/echo.py", self.work / "echo")
        terminal.wait("(?s)Press n to move on.*press R instead")
        terminal.press("R")
        terminal.wait("raft, part elect")
        self.assertEqual(self.current_lab(), "raft")

    def test_a_course_keeps_its_order(self):
        (self.work / "course").mkdir()
        (self.work / "course/course.txt").write_text(
            "course: 1\n" + "".join(f"assignment: a-{lab}\nlab: {lab}\n" for lab in ("echo", "cap", "raft")))
        self.finish("echo")
        self.dlab("next --route short")
        self.dlab("new student --course course")
        shutil.copytree(self.work / ".dlab", self.work / "student/.dlab", dirs_exist_ok=True)
        self.work /= "student"
        self.assertEqual(self.current_lab(), "cap")
        self.assertNotIn("route", self.says("next"))
        self.dlab("next --route short", status=2)

    def test_the_goals_go_from_the_score_to_all_that_is_planned(self):
        self.finish("echo", "cap")
        self.record("raft", self.tests["raft"][:2])
        earned = {name: lab["earned"] for name, lab in self.labs().items()}
        for choice in "raft", "--route short", "--route whole":
            self.dlab(f"next {choice}")
            goals = [(int(total), int(more)) for total, more in re.findall(r"Goal: (\d+) .*, (\d+)", self.dlab("plan"))]
            self.assertEqual(goals[0][0] - goals[0][1], sum(earned.values()))
            self.assertEqual(goals[-1][0], sum(earned.values()) + sum(100 - earned[lab] for lab in self.planned()))


class Recap(Learner):
    def go_away(self, days):
        self.sql(".dlab/progress.db", f"UPDATE tests SET last_time = last_time - {days * DAY_S}")

    def test_it_comes_once_after_five_days(self):
        self.finish("echo", "sockets")
        self.dlab("test raft -t elect-stand -j 1", status=1)
        self.go_away(4)
        self.assertNotIn("Welcome", self.start().wait("e edit").text)
        self.go_away(1)
        terminal = self.start()
        screen = terminal.wait("Press Enter to continue")
        self.assertRegex(screen.body, r"(?s)5 days ago.*echo, sockets\..*raft, part elect.*raft/elect-stand")
        terminal.press("Enter")
        terminal.wait("Latest failure: raft/elect-stand")
        self.assertNotIn("Welcome", self.start().wait("e edit").text)
        self.assertEqual(json.loads((self.work / ".dlab/next.json").read_text())["working"], "raft")

    def test_it_offers_a_quiz_on_a_finished_lab_that_can_have_one(self):
        self.finish("echo", "sockets", "cap")
        for lab in "echo", "sockets", "cap", "raft":
            screen = self.dlab("open", lab, "--lesson", "--still", "-", "--keys", ":previous-page\n")
            self.assertEqual("Press z for a quiz" in screen, lab == "cap", screen)
        self.go_away(9)
        terminal = self.start()
        terminal.wait("quiz on your cap node")
        terminal.press("z")
        self.assertRegex(terminal.wait("Press Enter to return").text, "dlab test cap")  # the starter fails its tests
        terminal.press("Enter")
        terminal.wait("Press Enter to continue")

    def test_a_lab_that_was_never_tried_comes_next(self):
        self.finish("echo")
        self.go_away(8)
        terminal = self.start()
        self.assertRegex(terminal.wait("Press Enter to continue").body, r"(?s)What comes next.*sockets.*press R")
        terminal.press("R")
        terminal.wait("You are on the short route")

    def test_it_says_what_went_wrong(self):
        self.finish("echo")
        self.assertIn("You are on the short route", self.dlab("next --route Short"))
        (self.work / "raft/raft.py").write_text("def (\n")
        self.dlab("test raft -t elect-one -j 1", status=1)
        self.go_away(8)
        self.assertRegex(self.start().wait("Press Enter to continue").body,
                         r"(?s)Where you were.*raft, part elect.*What happened: SyntaxError")

    def test_it_fits_with_every_other_lab_finished(self):
        self.finish(*[lab for lab in self.tests if lab != "raft"])
        self.dlab("test raft -t elect-one -j 1", status=1)
        self.go_away(400)
        self.assertNotIn("▼", self.start().wait("Press Enter to continue").text)


if __name__ == "__main__":
    main()
