#!/usr/bin/env python3
"""A protocol's rules also count the messages that nodes exchange while another node is still starting."""
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from harness import DLAB, ROOT, main

RIGHT = ROOT / "tests/right/paxos/heartbeats.py"
EAGER = """        if node.node_id == node.node_ids[0]:
            self.begin(1)
        if node.node_id == node.node_ids[-1]:
            __import__("time").sleep(0.2)

    def save(self):"""


class StartupMessages(unittest.TestCase):
    def test_a_paxos_leader_may_prepare_in_its_init_handler(self):
        source = RIGHT.read_text().replace("\n    def save(self):", EAGER, 1)
        self.assertIn(EAGER, source)
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, "node.py").write_text(source.replace("__file__", repr(str(RIGHT))))
            done = subprocess.run([DLAB, "test", "paxos", "-t", "log-basic", "--fabric", "proc", "--", sys.executable,
                                   "node.py"], cwd=folder, env={**os.environ, "DLAB_NO_SHRINK": "1"},
                                  stdout=subprocess.PIPE, stderr=subprocess.STDOUT, encoding="utf-8")
        self.assertEqual(done.returncode, 0, done.stdout)


if __name__ == "__main__":
    main()
