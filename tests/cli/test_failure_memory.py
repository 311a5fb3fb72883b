#!/usr/bin/env python3
"""A late failure in a long history is explained in little memory."""
import os
import subprocess
import sys
from pathlib import Path

sys.path.insert(1, str(Path(__file__).resolve().parents[1]))
from harness import DLAB, ROOT, Case, main

LAB = "lab: 1\nname: long\npart: long\nworkload: register\ntest: long\npoints: 100\nnodes: 1\nrequests: 3000\n"
LIMIT_MB = 300  # a copy of the history for each write would take about 1,000


class FailureMemory(Case):
    def test_a_late_stale_read(self):
        (self.work / "labs/long").mkdir(parents=True)
        (self.work / "labs/long/lab.txt").write_text(LAB)
        command = [DLAB, "test", "long", "-j", "1", "--no-shrink", "--", sys.executable,
                   ROOT / "tests/nodes/late_bug.py", "2700", "register"]
        with subprocess.Popen(command, cwd=self.work, stdout=subprocess.PIPE, text=True) as child:
            verdict = " ".join(child.stdout.read().split())
            _, child.returncode, usage = os.wait4(child.pid, 0)
        self.assertRegex(verdict, "rule linearizability.* the old value came back")
        self.assertLess(usage.ru_maxrss / 1024, LIMIT_MB)


if __name__ == "__main__":
    main()
