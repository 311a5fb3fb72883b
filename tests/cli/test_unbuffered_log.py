#!/usr/bin/env python3
"""A node that logs a character at a time is not stopped for each one, or is told that its log makes it slow."""
import contextlib
import platform
import sqlite3

from harness import ROOT, Case, main, run

WARNING = "writes its log in small pieces"
KNOWN_WRITE = platform.machine() == "x86_64" and platform.libc_ver() == ("glibc", "2.36")


class UnbufferedLog(Case):
    def play(self, mode):
        """Returns the output, and the virtual microseconds of the last line: about one for each stop."""
        run("cc", "-pthread", "-o", self.folder / "node", ROOT / "tests/nodes/unbuffered_log.c")
        output = self.dlab(f"test echo -t one --seeds 1 -- ./node {mode}").unwrapped
        with contextlib.closing(sqlite3.connect(self.folder / ".dlab/runs/echo.one.sim.1.db")) as db:
            *lines, took = (text for text, in db.execute("SELECT text FROM readable WHERE kind = 'log' LIMIT 101"))
        self.assertEqual(lines, [f"line {i:075}" for i in range(100)])
        return output, int(took.split()[1])

    def test_a_line_costs_one_stop(self):
        for mode in "plain", "thread":
            output, took = self.play(mode)
            self.assertEqual(WARNING in output, took > 5, output)
            if KNOWN_WRITE:
                self.assertLessEqual(took, 5, mode)

    def test_a_runtime_that_still_stops_gets_a_warning(self):
        self.assertIn(WARNING, self.play("thread,poll")[0])

    def test_a_node_in_lockstep_keeps_its_log(self):
        self.assertNotIn(WARNING, self.play("lockstep")[0])


if __name__ == "__main__":
    main()
