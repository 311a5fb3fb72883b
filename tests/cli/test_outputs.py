#!/usr/bin/env python3
"""Where output goes besides a pipe: a JUnit file, a pager, and the dashboard's table of nodes."""
import fcntl
import os
import pty
import struct
import sys
import termios
from xml.etree import ElementTree

from harness import ROOT, Case, main

NODE = """
import json, sys
for line in sys.stdin:
    message = json.loads(line)
    me, body = message["dest"], message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], "echo": "<wrong & late>"}
    cell = {"type": "show", "what": "log", "at": 1, "text": "y" if me == "n3" else "x", "tone": 1, "settled": True}
    for dest, body in ((message["src"], reply), ("dlab", cell), ("dlab", {"type": "done"})):
        print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)
"""


class Outputs(Case):
    def test_a_failure_in_junit(self):
        self.dlab("test", "echo", "-t", "one", "--junit", "out.xml", "--", sys.executable, "-c", NODE, status=1)
        suite = ElementTree.parse(self.work / "out.xml").find("testsuite")
        failure = suite.find("testcase/failure")
        self.assertEqual((suite.get("tests"), suite.get("failures")), ("1", "1"))
        self.assertIn("integrity", failure.get("type"))
        self.assertIn("<wrong & late>", failure.get("message"))
        self.assertIn("dlab test echo -t one", failure.text)

    def test_a_name_that_promises_another_format_is_refused(self):
        self.dlab("run", "-f", "sim", "--store", "run.db", "--", sys.executable, "-c", NODE, status=None,
                  typed="go 10\nsave out.html\n")
        exports = {"json": ".json", "otlp": ".json", "svg": ".svg", "plot": ".svg", "html": ".html .htm",
                   "player": ".html .htm", "edn": ".edn", "mermaid": "", "shiviz": ""}
        commands = {"demo cap --record": ".svg .html .htm .db", "open run.db --still": ".svg", "run --store": ".db",
                    "test echo --json": ".json", "test echo --junit": ".xml", "test echo --html": ".html .htm",
                    "explore echo --json": ".json", "check run.db --html": ".html .htm", "bench echo --plot": ".svg",
                    "maelstrom test -w echo --json": ".json",
                    **{f"export run.db --as {name} -o": written for name, written in exports.items()}}
        for command, written in commands.items():
            for extension in ".png .PDF .gif .mp4 .svg .html .htm .json .xml .edn .db .csv".split():
                if extension not in written.split():
                    with self.subTest(f"{command} {extension}"):
                        self.assertIn("does not write" if "bench" not in command else "writes SVG",
                                      self.says(f"{command} out{extension}", status=2))
        self.assertEqual(list(self.work.glob("out*")), [])

    def test_an_extension_may_be_in_capitals(self):
        for name, start in {"a.SVG": b"<svg", "a.HTML": b"<!doctype html", "a.DB": b"sqlite format"}.items():
            self.dlab(f"demo cap --record {name}")
            self.assertIn(start, (self.work / name).read_bytes()[:200].lower())

    def test_replicas_that_disagree_on_a_final_value(self):
        self.dlab("run", "-n", "3", "-f", "sim", "--", sys.executable, "-c", NODE, typed="go 10\n")
        self.assertIn("DIVERGED  log 1 is x for n1 n2, y for n3", self.dlab("open --view cluster --keys G --still -"))

    def test_a_long_page_goes_to_the_pager(self):
        ours, terminal = pty.openpty()
        self.addCleanup(os.close, ours)
        self.addCleanup(os.close, terminal)
        fcntl.ioctl(terminal, termios.TIOCSWINSZ, struct.pack("4H", 10, 80, 0, 0))
        self.dlab("guide faults", prefix=["sh", "-c", f'exec "$@" > {os.ttyname(terminal)}', "sh"],
                  env={"PAGER": "cat > paged", "TERM": "xterm", "DLAB_HOME": str(ROOT)})
        self.assertIn("Network faults", (self.work / "paged").read_text())


if __name__ == "__main__":
    main()
