#!/usr/bin/env python3
"""Under `ulimit -v`, a command either gives its usual result or ends with status 3 and a message."""
import json
import os
import pathlib
import resource
import sys
import unittest

from harness import ROOT, SOAK, Case, dlab, main

STEP_MIB = 1 if SOAK else 4


def limit(mib):
    return lambda: resource.setrlimit(resource.RLIMIT_AS, (mib << 20, mib << 20))


# Below this, the libraries cannot be loaded. A sanitizer needs terabytes.
LEAST_MIB = next((mib + 1 for mib in range(8, 200, 2)
                  if dlab("--version", status=None, preexec_fn=limit(mib)).returncode == 0), None)


@unittest.skipUnless(LEAST_MIB, "this build does not start under ulimit -v")
class OutOfMemory(Case):
    def setUp(self):
        super().setUp()
        os.chdir(self.folder)

    def sweep(self, status, *words):
        """Raises the limit until the command has its usual status."""
        for mib in range(LEAST_MIB, 1000, STEP_MIB):
            done = dlab(*words, status=None, preexec_fn=limit(mib))
            if done.returncode != 3:
                break
            self.assertIn(f"out of memory: the address space is limited to {mib} MiB", done.stderr, words)
        self.assertEqual(done.returncode, status, (words, mib, done.stderr))
        self.assertGreater(mib, LEAST_MIB, "the input is too small to exhaust the memory")
        return done.stdout + done.stderr

    def test_check(self):
        events = (f"{{:process {i % 5} :type :{kind} :f :write :value {i}}}\n"
                  for i in range(20000) for kind in ("invoke", "ok"))
        pathlib.Path("h.edn").write_text("".join(events))
        self.assertIn("20000 operations", self.sweep(0, "check", "h.edn", "-c", "linearizable"))

    def test_jansson(self):
        """A failed allocation is not reported as malformed JSON."""
        rubric = {"format": 1, "unknown": [[] for _ in range(100000)]}
        pathlib.Path("rubric.json").write_text(json.dumps(rubric))
        pathlib.Path("class/student").mkdir(parents=True)
        words = ("grade", "class", "--labs", "echo", "--rubric", "rubric.json", "--dry-run")
        usual = dlab(*words, status=None)
        self.assertEqual(self.sweep(usual.returncode, *words), usual.stdout + usual.stderr)

    def test_stored_run(self):
        node = ROOT / "tests/nodes/maelstrom/workloads.py"
        made = dlab("maelstrom", "test", "-w", "echo", "--node-count", "1", "--time-limit", "2", "--rate", "1000",
                    "--bin", sys.executable, "--", node, "echo", status=None)
        if made.returncode == 3:
            self.skipTest(made.stderr)
        self.assertIn(":f :echo", self.sweep(0, "export", "--as", "edn"))
        self.sweep(0, "replay")


if __name__ == "__main__":
    main()
