"""Runs a unittest script, and prints a line of JSON for each test that passes: its name, its times, and the mutants
that would have changed it. usage: each_test.py STATE SCRIPT"""
import json
import mmap
import os
import runpy
import sys
import time

state_path, script = sys.argv[1:]
sys.argv = [script]
sys.path[0] = os.path.dirname(script)
import harness

with open(state_path, "r+b") as file:
    state = mmap.mmap(file.fileno(), 0)


class Recorder(harness.Runner):
    """What a class does before its first test counts for each of its tests."""
    case = None
    mark = 0, time.monotonic()

    def take(self):
        reached = {number for number, flag in enumerate(state[1:]) if flag}
        state[:] = bytes(len(state))
        before, self.mark = self.mark, (sum(os.times()[:4]), time.monotonic())
        return reached, self.mark[0] - before[0], self.mark[1] - before[1]

    def startTest(self, test):
        if type(test) is not self.case:
            self.case, self.setup = type(test), self.take()

    def addSuccess(self, test):
        super().addSuccess(test)
        reached, cpu, wall = self.take()
        name = test.id().removeprefix("__main__.")
        print("each_test", json.dumps([name, cpu + self.setup[1], wall + self.setup[2], [*reached | self.setup[0]]]))


harness.Runner = Recorder
runpy.run_path(script, run_name="__main__")
