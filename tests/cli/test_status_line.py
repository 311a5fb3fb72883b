#!/usr/bin/env python3
"""A test in real time shows its phase and a clock on a terminal, and Ctrl-C ends that line with a summary."""
import os
import pty
import re
import signal
import subprocess
import tempfile

from harness import DLAB, tally
from learner_fixtures import ENV


def read_until(terminal, pattern):
    """Fails with OSError if dlab ends first."""
    text = b""
    while not re.search(pattern, text):
        text += os.read(terminal, 4096)


def main():
    terminal, screen = pty.openpty()
    with tempfile.TemporaryDirectory() as folder:
        with subprocess.Popen([DLAB, "test", "echo", "--fabric", "proc", "--", "sleep", "60"], cwd=folder,
                              env={**ENV, "TERM": "xterm"}, stdin=subprocess.DEVNULL, stdout=screen) as dlab:
            os.close(screen)
            read_until(terminal, rb"test 1 of \d+  [1-9] s  starting the nodes")
            dlab.send_signal(signal.SIGINT)
            read_until(terminal, rb"\r\x1b\[KInterrupted during \S+: 0 passed, 0 failed, \d+ not finished\.\r\n")
    tally.check("an interrupt ends the status line, and dlab", dlab.returncode == -signal.SIGINT)
    tally.finish()


if __name__ == "__main__":
    main()
