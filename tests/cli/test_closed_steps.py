#!/usr/bin/env python3
"""Try it first: from stage 3 on, the lesson screen shows a step only after the learner has opened it."""
import json
import re
import shutil
import sys

from harness import DLAB, ROOT, SOAK, main
from learner_fixtures import ENV, LearnerTest
from tmux_terminal import Terminal

sys.path.insert(1, str(ROOT / "tests/labs"))
import walk_files  # noqa: E402

PART = re.compile(r"^## Part \d+, ([\w-]+):.*?\n(.*?)(?=^## |\Z)", re.M | re.S)
STEPS = re.compile(r"^### One way to build it\n(.*?)(?=^###? |\Z)", re.M | re.S)
FIRST, SECOND = "When the election timer fires", "Write a function that runs first"  # of raft's steps


def letters(text):
    return re.sub(r"[^a-z]", "", text.lower())


def own_lines(steps, lesson):
    """The lines of these steps that are nowhere else in the lesson. A link is not shown as it is written."""
    elsewhere = letters(STEPS.sub("", lesson))
    lines = [letters(line) for line in steps.splitlines() if "](" not in line and not line.startswith(("<", "```"))]
    return [line for line in lines if len(line) > 30 and line not in elsewhere]


class ClosedSteps(LearnerTest):
    env = {**ENV, "LC_ALL": "C.UTF-8"}

    def screen(self, lab, keys="", size="100x1000"):
        return self.dlab("open", lab, "--lesson", "--still", "-", "--size", size, "--keys", keys)

    def whole_lesson(self, lab):
        top = self.screen(lab, "vfg")
        return letters(top + (self.screen(lab, "vfG") if "▼" in top else ""))

    def check_lab(self, name, lab):
        lesson = self.dlab(f"guide {name} --raw")
        steps = {part: "".join(STEPS.findall(text)) for part, text in PART.findall(lesson)}
        lines = own_lines("".join(steps.values()), lesson)
        self.assertTrue(lines)
        shown = self.whole_lesson(name)
        self.assertEqual([line for line in lines if (line in shown) != (lab["stage"] < 3)], [])
        if lab["stage"] < 3:
            return
        parts = [part["id"] for part in lab["parts"]]
        counts = [len(re.findall(r"^\d+\. ", steps[part], re.M)) or 1 if part in steps else 0 for part in parts]
        for index, part in enumerate(parts):
            for keys in ("", ":next-page\n", ":next-step\n" * counts[index])[0 if SOAK else 2:]:
                screen = self.screen(name, "]" * index + keys + "f" * (not keys), "140x1000" if SOAK else "140x40")
                self.assertEqual([line for line in lines if line in letters(screen)], [], part)
                titles = re.findall(r"^ . \S (?:1-)?(\d+)\. (.*?) *│", screen, re.M)
                self.assertEqual(titles, [(str(counts[index]), "(closed)")] if counts[index] else titles[:1], part)
        self.screen(name, "]".join("w" * count for count in counts), "80x24")  # one key for each step
        shown = self.whole_lesson(name)
        self.assertEqual([line for line in own_lines("".join(steps.get(part, "") for part in parts), lesson)
                          if line not in shown], [])

    def test_every_step_of_every_lab(self):
        self.dlab("new .")
        for name, lab in self.labs().items():
            with self.subTest(name):
                self.check_lab(name, lab)

    def test_one_step_at_a_time_until_a_reset(self):
        self.dlab("new . --main-path")
        self.assertIn("no match", self.screen("raft", f"/{FIRST}\n"))
        self.assertIn(FIRST, self.screen("raft", "w"))
        self.assertIn("match 1 of 1", self.screen("raft", f"/{FIRST}\n"))
        self.assertNotIn(SECOND, self.screen("raft", "w:next-step\n"))
        self.screen("raft", "w:next-step\n:next-step\nw")
        self.assertRegex(self.screen("raft"), r"(?s)1\. Start an election.*\n +3\. Lead.*2 steps are closed")
        (self.work / "raft/raft.py").write_text("# mine\n")
        self.dlab("reset raft")
        self.assertNotIn(FIRST, self.screen("raft"))

    def test_the_preference_is_kept_and_can_be_taken_back(self):
        self.dlab("new . --main-path")
        self.screen("quorum", "W")
        self.dlab("next raft")
        self.assertIn(SECOND, self.screen("raft"))
        self.assertNotIn(SECOND, self.screen("raft", "W"))
        self.assertNotIn(SECOND, self.screen("raft"))

    def test_no_key_opens_a_step_in_challenge_mode(self):
        self.dlab("new . --main-path")
        self.screen("raft", "wW")
        self.dlab("next --challenge")
        for keys in "w", "W", "WWv", ":next-step\n":
            self.assertNotRegex(self.screen("raft", keys), f"{FIRST}|try it first")

    def test_a_course_keeps_its_challenge_and_an_own_lab_its_steps(self):
        (self.work / "course").mkdir()
        self.dlab("new-lab shop", cwd="course")
        [guide] = (self.work / "course").rglob("guide.md")
        guide.write_text("# shop\n\n## Part 1, sell: a shop\n\n### One way to build it\n\n1. *Count.* The stock.\n")
        (self.work / "course/course.txt").write_text(
            "course: 1\nassignment: a\nlab: raft\nparts: elect\nassignment: b\nlab: raft\nparts: log\nchallenge: yes\n"
            "assignment: c\nlab: shop\n")
        self.dlab("new student --course course")
        self.work /= "student"
        self.assertNotIn(FIRST, self.screen("raft"))
        self.assertIn(FIRST, self.screen("raft", "w"))
        self.assertNotIn("Send an entry", self.screen("raft", "W]w") + self.screen("raft", "v"))
        self.assertIn("The stock.", self.screen("shop", "Wv"))

    def test_a_step_opens_even_if_that_cannot_be_stored(self):
        self.dlab("new . --main-path")
        newer = self.work / ".dlab/hints.json"
        newer.parent.mkdir(exist_ok=True)
        newer.write_text('{"_format": 99}')
        self.assertRegex(self.screen("raft", "w"), f"(?s){FIRST}.*newer dlab")
        self.assertEqual(json.loads(newer.read_text()), {"_format": 99})

    def test_a_save_shows_the_verdict_to_a_learner_who_opens_no_step(self):
        self.dlab("new . --main-path")
        self.dlab("next raft")
        terminal = Terminal(self.folder / "socket")
        self.addCleanup(terminal.close)
        terminal.start(self.work, ["env", f"SHELL={shutil.which('sh')}", DLAB], 80, 40)
        terminal.wait("e edit")
        (self.work / "raft/raft.py").write_text(walk_files.read("raft")[1]["1-elect.1"])
        self.assertNotIn(SECOND, terminal.wait("(?s)did not pass.*You are on step 2").text)
        terminal.press("Tab", "Tab")
        terminal.wait("Step 2 is closed")
        terminal.press("!")
        self.assertNotIn(SECOND, terminal.wait("to return to the lesson").text)
        terminal.press("exit", "Enter")
        terminal.wait("Step 2 is closed")
        terminal.press("w")
        terminal.wait(SECOND)


if __name__ == "__main__":
    main()
