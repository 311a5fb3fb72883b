#!/usr/bin/env python3
"""A workspace travels: a clone offers to get its points back, and AGENTS.md tells an assistant how to tutor."""
import json
import re
import shutil

from harness import DLAB, ROOT, Case, main, run
from tmux_terminal import Terminal

OFFER = "dlab test --changed"


class Clone(Case):
    env = {"LC_ALL": "C.UTF-8"}

    def clone(self, solved):
        self.dlab("new original")
        if solved:
            shutil.copy(ROOT / "solutions/unique-ids/python/unique-ids.py", self.folder / "original/unique-ids")
        for words in "init -q", "add -A", "-c user.name=a -c user.email=a@example.org commit -qm work":
            run("git", "-C", self.folder / "original", *words.split())
        run("git", "clone", "-q", self.folder / "original", self.folder / "clone")
        return self.folder / "clone"

    def points(self, work):
        return {lab["id"]: lab["earned"] for lab in json.loads(self.dlab("list --json", cwd=work))["labs"]}

    def open(self, work):
        terminal = Terminal(self.folder / "tmux.socket")
        self.addCleanup(terminal.close)
        terminal.start(work, [DLAB], 80, 24)
        return terminal

    def test_starters_get_no_offer(self):
        self.assertNotIn(OFFER, self.says("next", cwd=self.clone(solved=False)))

    def test_accepting_restores_the_points(self):
        work = self.clone(solved=True)
        self.assertRegex(self.says("next", cwd=work), f"code for unique-ids,.*{OFFER}")
        terminal = self.open(work)
        terminal.wait(lambda screen: screen.has(r"\[Y/n\]"))
        terminal.press("Enter")
        terminal.wait(lambda screen: screen.has("Press Enter"), seconds=600)
        terminal.press("Enter")
        terminal.wait(lambda screen: screen.has("echo, part"))
        self.assertEqual(self.points(work)["unique-ids"], 100)
        self.assertNotIn(OFFER, self.says("next", cwd=work))

    def test_declining_runs_nothing(self):
        work = self.clone(solved=True)
        terminal = self.open(work)
        terminal.wait(lambda screen: screen.has(r"\[Y/n\]"))
        terminal.press("n", "Enter")
        terminal.wait(lambda screen: screen.has("echo, part"))
        self.assertFalse((work / ".dlab/progress.db").exists())


class Agents(Case):
    def test_its_commands_work_and_it_stays_deleted(self):
        self.dlab("new work")
        work = self.folder / "work"
        commands = re.findall(r"^\| `dlab (.*?)`", (work / "AGENTS.md").read_text(), re.M)
        self.assertGreater(len(commands), 4)
        for command in commands:
            words = command.replace("LAB", "echo").replace("PART", "answer").replace("TEST", "one")
            self.dlab(words, cwd=work, status=1 if words.startswith("test") else 0)
        (work / "AGENTS.md").unlink()
        self.dlab("new --add work")
        self.assertFalse((work / "AGENTS.md").exists())

    def test_a_course_replaces_it(self):
        (self.folder / "course/workspace").mkdir(parents=True)
        (self.folder / "course/course.txt").write_text("course: 1\ntitle: Systems\n\nassignment: echo\n")
        (self.folder / "course/AGENTS.md").write_text("For the staff.\n")
        self.dlab("new usual --course course")
        self.assertIn("tutor", (self.folder / "usual/AGENTS.md").read_text())
        (self.folder / "course/workspace/AGENTS.md").write_text("No assistants.\n")
        self.dlab("new own --course course")
        copy = self.folder / "own" / json.loads((self.folder / "own/dlab.json").read_text())["course"]["copy"]
        self.dlab("new", "student", "--course", copy)
        for work in "own", "student":
            self.assertEqual((self.folder / work / "AGENTS.md").read_text(), "No assistants.\n")


main()
