#!/usr/bin/env python3
"""The Python SDK's JSON encoder."""
import subprocess
import sys
import tempfile
import unittest

from harness import ROOT, main

CYCLE = """
import sys, dlab
sys.setrecursionlimit(10**6)
node = dlab.Node()
body = {"type": "x"}
for encode in (node.send, node.save):
    body["self"] = body
    try:
        encode("n2", body)
    except ValueError as error:
        print(error)
    del body["self"]
    encode("n2", body)
print(node.load("n2"))
"""


class Encoder(unittest.TestCase):
    def test_a_value_that_contains_itself_raises_at_any_recursion_limit(self):
        with tempfile.TemporaryDirectory() as folder:
            done = subprocess.run([sys.executable, "-B", "-c", CYCLE], cwd=ROOT / "core/sdk/python", text=True,
                                  env={"DLAB_DATA_DIR": folder}, capture_output=True, timeout=60)
        self.assertEqual(done.stdout, "Circular reference detected\n" * 2 + "{'type': 'x'}\n", done.stderr)


if __name__ == "__main__":
    main()
