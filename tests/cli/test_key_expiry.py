#!/usr/bin/env python3
"""The lesson's pause of n1 in exactly-once, which outlasts its keys. No graded test pauses n1 for so long."""
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

from harness import DLAB, ROOT, main

LESSON = (ROOT / "stages/01-foundations/exactly-once/guide.md").read_text()
REFERENCE = (ROOT / "solutions/exactly-once/python/exactly-once.py").read_text()


def counter_after_pause(source):
    script = re.search(r"cut n1 > n2\n.*?n2 read\n", LESSON.partition("Ignore expired requests")[2], re.S)[0]
    with tempfile.TemporaryDirectory() as folder:
        pathlib.Path(folder, "node.py").write_text(source)
        pathlib.Path(folder, "dlab.py").write_text((ROOT / "core/sdk/python/dlab.py").read_text())
        out = subprocess.check_output([DLAB, "run", "-f", "sim", "-n", "3", "--", sys.executable, "node.py"],
                                      input=script, cwd=folder, text=True, timeout=600)
    return int(re.findall(r"read_ok.*?value\D+(\d+)", out)[-1])


class KeyExpiry(unittest.TestCase):
    def test_the_reference_ignores_expired_requests(self):
        self.assertEqual(counter_after_pause(REFERENCE), 5)

    def test_without_that_check_an_add_is_applied_twice(self):
        self.assertEqual(counter_after_pause(REFERENCE.replace('node.wall() > body["expires"]', "False")), 110)


if __name__ == "__main__":
    main()
