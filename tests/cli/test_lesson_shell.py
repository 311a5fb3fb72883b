#!/usr/bin/env python3
"""The shell of the lesson screen keeps the lesson's commands in view, whatever runs in it."""
from harness import DLAB, main
from learner_fixtures import WorkspaceTest
from tmux_terminal import Terminal

COMMANDS = ("dlab run vector -n 2 -f sim", "cut n1 | n2", "n1 write value=5", "n2 write value=6", "go 10", "heal",
            "go 500", "n1 read", "n2 read")
BAR = " Type `exit` to return to the lesson."


def note_of(screen):
    """The lines below the bar."""
    return "\n".join(screen.lines[screen.lines.index(BAR) + 1:]) if BAR in screen.lines else ""


def is_pinned(screen):
    return screen.lines.count(BAR) == 1 and all(command in note_of(screen) for command in COMMANDS)


class Shell(WorkspaceTest):
    def setUp(self):
        super().setUp()
        self.terminal = Terminal(self.folder / "socket")
        self.addCleanup(self.terminal.close)
        self.terminal.start(self.work, ["env", "PS1=ready> ", DLAB, "open", "vector", "--lesson"], 80, 24)
        self.terminal.wait("vector, part")
        self.terminal.press("v")
        self.terminal.wait("whole lesson")
        self.terminal.press("/write on both sides", "Enter")
        self.terminal.wait("See it.*write on both sides")
        self.terminal.press("!")
        self.wait_pinned("ready>")

    def wait_pinned(self, pattern):
        return self.terminal.wait(lambda screen: screen.has(pattern) and is_pinned(screen), f"the note and {pattern}")

    def enter(self, line, pattern):
        self.terminal.press(line, "Enter")
        return self.wait_pinned(pattern)

    def test_the_commands_survive_scrolling_clearing_and_ctrl_c(self):
        self.enter("seq 1001 1100", "(?m)^1100$")
        self.assertIn("1001", self.terminal.command("capture-pane -p -S -"))
        self.assertFalse(self.enter("clear; echo clear$?", "clear0").has("1100"))
        self.enter(r"printf '\033c'; seq 2001 2100", "(?m)^2100$")
        self.enter("sh -c 'echo wait$?; exec cat'", "wait0")
        self.terminal.press("C-c")
        self.wait_pinned(r"\^C\nready>")
        self.enter("echo ended$?", "ended130")

    def test_the_shell_gets_the_rows_above_the_note_at_any_size(self):
        for width, height in (120, 35), (70, 22):
            self.terminal.command(f"refresh-client -C {width},{height}")
            self.enter(f"clear; until stty size | grep ' {width}$'; do sleep 0.1; done", rf"(?m)^\d+ {width}$")
            self.terminal.wait(lambda screen: is_pinned(screen) and len(screen.lines) == height and
                               screen.has(rf"(?m)^{screen.lines.index(BAR)} {width}$"), "the rows above the note")

    def test_a_full_screen_program_has_the_whole_terminal(self):
        self.terminal.press(f"{DLAB} open --home; echo back$?", "Enter")
        self.terminal.wait(lambda screen: "? keys" in screen.footer and BAR not in screen.lines, "the roadmap")
        self.terminal.press("q")
        self.wait_pinned("back0")
        self.enter("seq 1001 1100", "(?m)^1100$")

    def test_exit_restores_the_terminal(self):
        self.terminal.press("exit", "Enter")
        self.terminal.wait(lambda screen: screen.has("vector, part") and "? keys" in screen.footer, "the lesson")
        self.terminal.press("C-c")
        self.assertNotIn(BAR, self.terminal.wait("status=0").lines)
        self.assertEqual(self.terminal.command("display -p '#{scroll_region_lower}'"), ["23"])


if __name__ == "__main__":
    main()
