#!/usr/bin/env python3
"""The lesson screen: its text, the next step and the results."""
import contextlib
import os
import pty
import re
import shutil
import subprocess
import unicodedata

from harness import DLAB, ROOT, main
from learner_fixtures import ENV, WorkspaceTest
from tmux_terminal import Terminal

PANE = 76  # columns of the lesson's text, at 120x35 and at 80x24
LANGUAGES = ("python", "c", "go", "javascript", "java", "rust")


def lines_on_terminal(columns, *words):
    terminal, its_end = pty.openpty()
    subprocess.run(["stty", "cols", str(columns), "rows", "50"], stdin=its_end, check=True)
    output = b""
    with subprocess.Popen([DLAB, *words], stdout=its_end, env={**ENV, "LC_ALL": "C.UTF-8"}) as process:
        os.close(its_end)
        with contextlib.suppress(OSError):  # Linux reports the end of a terminal's output as EIO
            while chunk := os.read(terminal, 1 << 16):
                output += chunk
    os.close(terminal)
    assert process.returncode == 0, words
    return re.sub(r"\x1b\[[0-9;]*m", "", output.decode()).splitlines()


def columns_of(line):
    return len(line) + sum(unicodedata.east_asian_width(c) == "W" for c in line if not c.isascii())


class LessonScreen(WorkspaceTest):
    env = {**ENV, "LC_ALL": "C.UTF-8"}

    def screen(self, size, keys):
        return self.dlab("open", "--lesson", "--still", "-", "--size", size, "--keys", keys)

    def test_every_lesson_fits_the_pane(self):
        too_wide = set()
        for lab in self.labs():
            for language in LANGUAGES:
                lines = lines_on_terminal(PANE, "guide", lab, "--answers", "--full", "--guided", "--lang", language)
                self.assertGreater(len(lines), 100)
                too_wide |= {(lab, line) for line in lines if columns_of(line) > PANE and "://" not in line}
        self.assertEqual(too_wide, set())  # an address is never broken, so that it can be copied

    def test_the_pane_shows_a_figure_of_full_width(self):
        legend = "A reply copies dest from the request's src, and in_reply_to from its msg_id."
        self.assertEqual(len(legend), PANE)
        for size in "120x35", "80x24":
            self.assertIn(legend, self.screen(size, "/copies dest\n"))

    def test_every_lab_opens_with_its_first_step(self):
        for lab in self.labs():
            for size in "120x35", "80x24":
                self.assertRegex(self.screen(size, f":lesson {lab}\n"), r"Next: steps? 1\b.*\n 1\. ", lab)
        self.dlab("next --challenge")
        self.assertNotIn("Next: step", self.screen("80x24", "w"))

    def test_w_goes_to_the_step_of_the_next_test(self):
        shutil.copy(ROOT / "solutions/exactly-once/python/exactly-once.py", self.work / "exactly-once")
        self.dlab("test exactly-once -t calm -t garbage")
        screen = self.screen("80x24", "w")
        number = re.search(r"Next: steps? (\d+)", screen)[1]
        self.assertGreater(int(number), 1)
        self.assertRegex("".join(screen.splitlines()[2:]), rf"^ *{number}\. ")

    def test_a_failure_is_whole_and_a_pass_is_short(self):
        terminal = Terminal(self.folder / "socket")
        self.addCleanup(terminal.close)
        node = self.work / "exactly-once/exactly-once.py"
        starter = node.read_text()
        self.dlab("next exactly-once")
        terminal.start(self.work, [DLAB], 80, 24)
        terminal.wait("Next: step")
        node.write_text((ROOT / "solutions/exactly-once/python/exactly-once.py").read_text())
        passed = terminal.wait("Press n to move on")
        self.assertTrue(passed.body.endswith("Press n to move on.") and not passed.has("Next: step"), passed.text)
        node.write_text(starter)
        failed = terminal.wait(r"(?s)Next: step.*\n rule .*\n expected .*\n seen ")
        terminal.command("refresh-client -C 120,50")
        wide = terminal.wait("tests of the lab")
        stale, fresh = (re.findall(r"38;5;\d+", "".join(screen.styled).split("✓ loss")[0])[-1]
                        for screen in (wide, passed))
        self.assertIn("✓ loss", wide.text)
        self.assertNotEqual(stale, fresh)
        self.assertFalse(failed.has("more lines"), failed.text)

    def test_a_cut_step_does_not_read_as_code(self):
        screens = "".join(self.screen("80x24", f":lesson {lab}\n]") for lab in ("unique-ids", "broadcast", "raft"))
        self.assertRegex(screens, r"\n +\[This step continues")
        self.assertNotRegex(screens, r"\n {8}.* \.\.\.\n")

    def test_a_node_that_does_not_start_has_no_next_step(self):
        for lab in "echo", "sockets", "unique-ids":
            terminal = Terminal(self.folder / f"{lab}.socket")
            self.addCleanup(terminal.close)
            self.dlab(f"next {lab}")
            terminal.start(self.work, [DLAB], 80, 24)
            terminal.wait("Next: step")
            terminal.press("t")
            terminal.wait(r"(?s)Next: step.*\n rule ")
            (self.work / lab / f"{lab}.py").write_text("def broken()\n")
            terminal.wait(lambda screen: screen.has("SyntaxError") and not screen.has("Next: step"), "only the error")

    def test_folds_open_with_a_key_or_a_search(self):
        folded = "You may design your own messages"
        self.dlab("next raft")
        closed = self.screen("80x24", "/Contract\n")
        self.assertIn("[+] Rules 1 to 10 (press f)", closed)
        self.assertNotIn(folded, closed)
        self.assertIn(folded, self.screen("80x24", "f"))
        self.assertIn("[+] Messages and reports", self.screen("80x24", "fjjjf"))
        self.assertIn("up to 15 ms of latency", self.screen("80x24", "/15 ms of latency\n"))
        self.assertIn("The folds are open", self.screen("80x24", "f]f"))  # the next part began with them closed

    def test_a_failure_leads_to_its_rule(self):
        self.dlab("next raft")
        self.assertIn("no failed test cites a rule", self.screen("80x24", "r"))
        verdict = self.dlab("test raft -t elect-stand -j 1", status=1)
        self.assertRegex(verdict, r"lesson +dlab guide raft --rule 6\n")
        self.assertIn("6. Candidacy.", self.screen("80x24", "r"))
        self.assertIn("6. Candidacy.", self.screen("80x24", "]r"))

    def test_a_verdict_without_a_property_leads_to_its_rule(self):
        wrong = ROOT / "tests/wrong/swim/pings_everybody.py"
        verdict = self.dlab(f"test swim -t ping-calm -j 1 -- python3 {wrong}", status=1)
        self.assertRegex(verdict, r"lesson +dlab guide swim --rule 5\b")
        self.assertNotIn("dlab guide swim --rule", self.dlab("test swim -t ping-calm -j 1 -- false", status=1))

    def test_challenge_mode_hides_the_protocol(self):
        self.dlab("next raft")
        self.assertIn("on disk", self.screen("80x24", "p"))
        self.dlab("next --challenge")
        self.assertIn("Challenge mode has no page", self.screen("80x24", "p"))

    def test_tests_without_a_part_are_not_counted_as_one(self):
        self.dlab("next stream")
        self.assertIn("stream, part sink (4 of 5)", self.screen("120x35", "]]]"))

    def test_the_last_tests_show_what_follows_the_parts(self):
        self.dlab("next raft")
        self.assertIn("The protocol on one page", self.screen("120x35", "]]]]]"))


if __name__ == "__main__":
    main()
