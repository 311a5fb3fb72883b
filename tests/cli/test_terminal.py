#!/usr/bin/env python3
"""The dashboard as a terminal program: the mouse, pastes, editing keys and job control, in tmux."""
import re
import sys

from harness import DLAB, ROOT, main
from learner_fixtures import LearnerTest
from tmux_terminal import Terminal
from waiting import eventually

LEFT, WHEEL_UP, WHEEL_DOWN, WHEEL_LEFT = 0, 64, 65, 66
MODE_CHANGE = rb"\x1b\[\?[0-9;]+[hl]|\x1b="


def mouse(button, place, ending="M"):
    return f"\033[<{button};{place[0]};{place[1]}{ending}"


class TerminalTest(LearnerTest):
    def setUp(self):
        super().setUp()
        self.terminal = Terminal(self.folder / "tmux")
        self.addCleanup(self.terminal.close)
        self.press, self.wait = self.terminal.press, self.terminal.wait

    def start_live(self, *prefix):
        self.terminal.start(self.work, [*prefix, DLAB, "run", "--watch", "-f", "sim", "-n", "3", "--", sys.executable,
                                        ROOT / "solutions/raft/python/raft.py"])
        self.addCleanup(self.quit)
        return self.wait("Virtual time is paused")

    def quit(self):
        self.press("C-c")
        self.wait("Quitting stops the live run")
        self.press("C-c")
        self.wait("status=0")

    def wait_for_time_to_pass(self):
        for _ in range(3):
            now = self.terminal.screen().time
            self.wait(lambda screen, now=now: screen.time > now, "a later time")

    def test_half_a_frame_never_reaches_a_test(self):
        self.terminal.start(self.work, ["sh", "-c", r"printf '\033[?25lfirst'; read -r _; printf 'second\033[?25h'"])
        eventually(lambda: self.terminal.capture()[0].has("first"))
        with self.assertRaises(AssertionError):
            self.wait("first", seconds=0)
        self.press("Enter")
        self.assertIn("second", self.wait("first").text)

    def test_the_dashboard_draws_only_while_the_cursor_is_hidden(self):
        output = self.folder / "output"
        output.touch()
        self.start_live("env", "DLAB_THEME=")  # so that the reply about the background repaints the screen
        self.terminal.command(f"pipe-pane 'cat >> {output}'")
        self.press("2")
        eventually(lambda: b"\x1b[?25h" in output.read_bytes())
        self.press("\033]11;rgb:ffff/ffff/ffff\a", "Space", "C-l", "?")
        eventually(lambda: b":crash leader" in output.read_bytes())
        between_frames = re.findall(rb"(?s)\x1b\[\?25h(.*?)\x1b\[\?25l", output.read_bytes())
        self.assertTrue(between_frames)
        self.assertEqual(re.sub(MODE_CHANGE, b"", b"".join(between_frames)), b"")
        self.press("?")

    def test_playback_continues_after_a_click(self):
        tab = self.start_live().find("2 Flow")
        self.press("Space", mouse(LEFT, tab))
        self.wait(lambda screen: screen.view == "Flow")
        for event in (mouse(LEFT, tab, "m"), mouse(WHEEL_LEFT, tab), mouse(1, tab) + mouse(1, tab, "m")):
            self.press(event)
            self.wait_for_time_to_pass()

    def test_clicks_and_the_wheel_select_rows(self):
        self.start_live()
        self.press("4", "Space")
        self.wait("committed up to")
        self.press("Space")
        row = self.terminal.settle().find("election timeout")
        self.press(mouse(LEFT, row) + mouse(LEFT, row, "m"))
        self.wait(lambda screen: screen.lines[row[1] - 1].startswith("▶"))
        self.press(mouse(WHEEL_DOWN, row) * 2)
        self.wait(lambda screen: screen.lines[row[1] + 1].startswith("▶"))
        self.press(mouse(WHEEL_UP, row) * 2)
        self.wait(lambda screen: screen.lines[row[1] - 1].startswith("▶"))
        self.press(mouse(LEFT, row) + mouse(LEFT, row, "m"))
        self.wait(r"event \(Enter")

    def paste(self, text):
        (self.folder / "pasted").write_text(text)
        self.terminal.command(f"load-buffer {self.folder}/pasted")
        self.terminal.command("paste-buffer -p")

    def test_a_paste_is_never_taken_for_keys(self):
        self.start_live()
        self.paste("2K")
        self.assertEqual(self.wait("not taken for keys").view, "Cluster")
        self.press(":")
        self.paste("isolate n1\n2K\n" * 500)
        self.assertEqual(self.wait("paste one at a time").status, ":")
        self.paste("kill n2\n")
        self.wait("\n :kill n2\n")
        self.press("Enter")
        self.assertEqual(self.wait("n2 crashed").view, "Cluster")

    def test_editing_keys(self):
        self.start_live()
        self.press(":goto 1\r:goto 2\r:", "Up", "Up", " ab cd", "C-Left", "DC", "M-b", "BSpace", "End", "\033[5;9~é")
        self.wait("\n :goto 1ab dé\n")
        self.press("M-BSpace", "Home", "C-y")
        self.wait("\n :dégoto 1ab\n")
        self.press("C-c")

    def test_ctrl_z_in_the_editor(self):
        self.dlab("new ws --lang python")
        self.terminal.start(self.work / "ws", [DLAB])
        self.wait("e edit")
        self.press("e")
        self.wait("EDITING")
        self.press("C-z")
        self.wait("status=148")
        self.press("Enter", "Enter")
        self.wait("e edit")
        self.press("?")
        self.wait(":previous-part")

    def test_n_stays_in_the_part_during_a_search(self):
        self.dlab("new ws --lang python")
        self.terminal.start(self.work / "ws", [DLAB], width=80, height=24)
        self.wait("e edit  Tab step")
        self.press("/message\r", "G", "n")
        self.wait("match .* of")
        self.press("Escape")
        self.wait("e edit  Tab step")
        self.press("n")
        self.wait("has not passed yet")


if __name__ == "__main__":
    main()
