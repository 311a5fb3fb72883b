#!/usr/bin/env python3
"""`dlab test --changed` and `dlab site --portfolio`: which labs they test, what fails, and what the pages contain."""
import json
import os
import re
import shutil
import socket
import subprocess
from pathlib import Path
from xml.etree import ElementTree

from course_fixtures import WITH_SCENARIOS, course
from harness import ROOT, Case, main

LANGUAGES = ("python", "c", "go", "javascript", "java", "rust")

# Without the SDK, so that it can tell its secrets in every place that a node has.
TALKATIVE = '''import json, socket, sys
from answer import answer
secret = [__file__, socket.gethostname() + ".host", "private_function", "echo.py:17", "</script><img src=x>"]
def send(msg, dest, body):
    print(json.dumps({"src": msg["dest"], "dest": dest, "body": body}), flush=True)
for line in sys.stdin:
    msg = json.loads(line)
    body = msg["body"]
    if body["type"] == "init":
        print(secret, file=sys.stderr, flush=True)
        send(msg, "dlab", {"type": "state", "role": secret[0], "term": 1})
        send(msg, "dlab", {"type": "show", "what": secret[1], "at": secret[2], "text": secret[3]})
        send(msg, msg["dest"], {"type": secret[3], secret[0]: {"deep": secret}})
    if "in_reply_to" not in body and "msg_id" in body:
        send(msg, msg["src"], {**answer(body), "in_reply_to": body["msg_id"], "debug": secret})
    send(msg, "dlab", {"type": "done"})
'''
ANSWER = '''def answer(body):
    if body["type"] == "init":
        return {"type": "init_ok"}
    return {"type": "echo_ok", "echo": body["echo"]}
'''
WRONG_ANSWER = ANSWER.replace('body["echo"]}', "0}")


class Workspace(Case):
    stderr = subprocess.DEVNULL

    def setUp(self):
        super().setUp()
        self.addCleanup(os.chdir, os.getcwd())
        os.chdir(self.work)
        os.sched_setaffinity(0, {min(os.sched_getaffinity(0))})  # one worker

    def new(self, options=""):
        self.dlab(f"new w {options}")
        self.work /= "w"
        os.chdir(self.work)

    def finish_echo_in_a_course(self):
        """The course has two of echo's tests, and two of its own."""
        for name, text in course(WITH_SCENARIOS).items():
            Path("ds", name).parent.mkdir(parents=True, exist_ok=True)
            Path("ds", name).write_text(text)
        self.new("--course ds")
        Path("echo/echo.py").write_text(TALKATIVE)
        Path("echo/answer.py").write_text(ANSWER)

    def changed(self, status=0):
        report = json.loads(self.dlab("test --changed --json - --junit junit.xml", status=status))
        failures = ElementTree.parse("junit.xml").findall(".//failure")
        self.assertEqual((report["passed"], not failures), (status == 0, status == 0))
        return {lab["lab"]: lab["status"] for lab in report["labs"]}

    def points(self):
        return {lab["id"]: lab["earned"] for lab in json.loads(self.dlab("list --json"))["labs"] if lab["earned"]}


class Changed(Workspace):
    def test_starters_are_not_tested_with_any_line_endings(self):
        for language in LANGUAGES:
            with self.subTest(language):
                self.dlab(f"new {language} --lang {language}")
                for file in Path(language).glob("**/*.*"):
                    file.write_bytes(file.read_bytes().replace(b"\n", b"\r\n"))
                self.assertEqual(json.loads(self.dlab("test --changed --json -", cwd=language))["labs"], [])

    def test_a_clone_gets_its_points_and_then_must_keep_them(self):
        self.finish_echo_in_a_course()
        self.assertEqual(self.changed(), {"echo": "passed"})
        self.assertEqual(list(self.points()), ["echo"])
        Path("echo/answer.py").write_text(WRONG_ANSWER)
        for _ in range(2):
            self.assertEqual(self.changed(status=1), {"echo": "failed"})
        shutil.rmtree(".dlab")
        self.assertEqual(self.changed(), {"echo": "unfinished"})

    def test_a_second_file_counts_and_a_lab_must_build_and_start(self):
        self.new("--lang c")
        Path("echo/helper.c").write_text("not C\n")
        config = json.loads(Path("dlab.json").read_text())
        config["labs"]["unique-ids"] = {"run": ["false"]}
        Path("dlab.json").write_text(json.dumps(config))
        Path("Makefile").write_text("bin/echo:\n\t@echo a message; $(CC) -c echo/helper.c\n")
        self.assertEqual(self.changed(status=1), {"echo": "failed", "unique-ids": "failed"})

    def test_usage(self):
        self.dlab("test --changed", status=2)
        self.dlab("site out --portfolio", status=2)
        self.new()
        for words in "echo", "-t one", "--seeds 3", "--html a.html", "--watch", "-- true":
            self.dlab(f"test --changed {words}", status=2)
        self.dlab("test --changed", cwd="raft")


class Portfolio(Workspace):
    def site(self):
        self.dlab("site ../out --portfolio")
        return {file.name: file.read_text() for file in Path("../out").iterdir()}

    def test_it_shows_what_passes_now_and_no_secret(self):
        self.finish_echo_in_a_course()
        pages = self.site()
        self.assertEqual(self.points(), {})
        page = pages["lab-echo.html"]
        self.assertIn("please echo", page)
        self.assertEqual(re.findall(r"<tr><td><code>(.*?)<", page), ["one", "three-nodes"])
        self.assertIn("Faults that it survived: none", page)
        self.assertRegex(page, "Checked by <code>one</code>")
        self.assertNotIn("reference solution", page)
        for secret in os.getcwd(), socket.gethostname() + ".host", "private_function", ".py", "img src", "python":
            self.assertNotIn(secret, re.sub(r"<style>.*</style>", "", "".join(pages.values()), flags=re.S))
        Path("../out/CNAME").write_text("mine")
        Path("echo/answer.py").write_text(WRONG_ANSWER)
        pages = self.site()
        self.assertEqual(sorted(pages), [".dlab-site", "CNAME", "index.html"])
        self.assertNotIn("echo", pages["index.html"])
        self.dlab("site echo --portfolio", status=2)

    def test_it_names_a_reference_solution(self):
        self.finish_echo_in_a_course()
        shutil.copy(ROOT / "solutions/echo/python/echo.py", "echo")
        self.assertIn("reference solution", self.site()["index.html"])


if __name__ == "__main__":
    main()
