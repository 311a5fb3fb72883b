#!/usr/bin/env python3
"""A player who follows a puzzle's hint solves it, however slowly, sees the damage, and can save the attack."""
import contextlib
import re

from harness import DLAB, ROOT, Case, main
from tmux_terminal import Terminal

TURN_S = 2
# The hint's commands, and what the last picture must show. A is the first leader, and B is a follower.
ATTACKS = [
    ("retry", "cut n1 > n2; n2 add delta=5; heal; n2 read", "applied AGAIN"),
    ("retry", "manual; n2 add delta=5; deliver; redeliver n2 > n1; manual off; n2 read", "applied AGAIN"),
    ("ids", "n1 generate; crash n1; restart n1; n1 generate", "issued AGAIN"),
    ("clocks", "n1 event; n1 event; n1 send to=n2; n2 event", "(?s)3: note to n2.*1: note from n1"),
    ("failover", "isolate n2; n1 write key=1 value=10; crash n1; heal; n2 failover epoch=2; n2 read key=1",
     r"(?s)down\W+k1:10.*leader epoch 2\W+read"),
    ("votes", "isolate {B}; {A} propose command=apple; manual; heal; fire {B}; deliver; deliver",
     r"★ leader (?!.*apple)"),
    ("reads", "isolate {A}; leader write key=x value=2; {A} read key=x", "(?s)x = 2.*returns 1"),
    ("commit", "manual; n1 transfer from=0 to=1 amount=100; deliver; cut * > n3; manual off; heal; n1 read",
     "(?s)n2 committed.*n3 aborted"),
    ("primary", "lie n1; all add amount=5; all add amount=7", "(?s)add 7 as #1.*add 5 as #1"),
]


class Puzzles(Case):
    def play_slowly(self, terminal, commands):
        """After each command, the player thinks until time has stopped."""
        leader = re.search(r"(n\d) is the leader", terminal.wait(r"\(h\b").text)
        names = {"A": leader[1], "B": "n2" if leader[1] == "n1" else "n1"} if leader else {}
        terminal.press(">>>")
        is_manual = False
        for command in commands.format(**names).split("; "):
            is_manual = command == "manual" or is_manual and command != "manual off"
            end = terminal.settle().time + (0 if is_manual else TURN_S - 0.01)
            terminal.press(f":{command}\r")
            terminal.wait(lambda screen, end=end: screen.has("Solved: ") or screen.time > end and screen.has("PAUSED"),
                          f"a pause after {command}")

    def test_a_slow_player_solves_each(self):
        self.assertEqual({f"puzzle-{name}" for name, _, _ in ATTACKS},
                         {path.stem for path in ROOT.glob("stages/*/*/puzzle-*.scenario")
                          if "\nstory: " not in path.read_text()})
        for number, (name, commands, damage) in enumerate(ATTACKS):
            with self.subTest(commands), contextlib.closing(Terminal(self.folder / f"tmux{number}")) as terminal:
                terminal.start(self.folder, [DLAB, "demo", f"puzzle-{name}"], 100, 30)
                self.play_slowly(terminal, commands)
                terminal.wait("Solved: ")
                terminal.wait(damage)
                terminal.press(f":save {number}.scenario\r")
                terminal.wait("A replay broke the rule again")
                terminal.press(":quit!\r")
                terminal.wait("status=0")


if __name__ == "__main__":
    main()
