#!/usr/bin/env python3
"""The class page names identical files and edited SDK copies, and a student's page cites the lesson's rule."""
import json
import re
import subprocess
import tarfile
from pathlib import PurePath

from class_fixtures import below, starter, unbuildable
from harness import RELEASES, ROOT, main
from term_fixtures import BROKEN, ECHO, GOOD, TermTest, course, export

ONE = "--course", "course", "--labs", "one"
SDK_FILE = r"core/sdk/(python|c|go|javascript|java|rust)/.*\.(py|h|go|js|java|rs)"
MODULE_LINE = rb'(?m)^(import |package |export \{|module\.exports = |"use strict"|const .* = require\().*'


def sdk_hash(name, text):
    """What identical_files.c lists."""
    value = 0xcbf29ce484222325
    text = text.replace(b'\n#include "dlab_containers.h"', b"")
    for byte in re.sub(MODULE_LINE, b"", text) if name.endswith((".js", ".java")) else text:
        value = (value ^ byte) * 0x100000001b3 % 2 ** 64 if 32 < byte < 127 else value
    return f"{value:016x}"[:8]


class Copies(TermTest):
    def reasons(self, word):
        return re.findall(rf"<td>([^<]*{word}[^<]*)</td>", self.output("index.html"))

    def test_identical_files_of_any_length(self):
        def work(text, **more):
            return {**unbuildable(), "echo/echo.py": text, "echo/__init__.py": "\n", **more}
        short, given = "print(1)  # teh end\n", starter("python")["echo/echo.py"]
        self.put({**course(), "class": export(
            "one", ("a", 0, work(short)), ("b", 0, work("", **{"echo/<b>.py": short.replace("\n", "\r\n")})),
            ("c d", 0, work("print(2)\n")), ("e", 0, work(given)), ("f", 0, work(given)))})
        self.assertIn("2 submissions share code", self.dlab("class", *ONE))
        self.assertEqual(self.reasons("identical"),
                         ["one: identical files (echo.py, &lt;b&gt;.py) in Pupil A, Pupil B"])
        self.assertEqual(self.files_with("identical", folder="grades/students"), [])
        self.put({"again": export("one", ("b", 1, work("print(3)\n")), ("c", 1, work("print(2)\n")), first=9)})
        self.dlab("again", *ONE)
        self.assertEqual(self.reasons("identical"), [])

    def test_an_old_starter_is_still_a_starter(self):
        old = starter("python")["generals/generals.py"].decode()
        old = re.sub(r'(?s)import hmac\n|# Written for you.*?(?=@node)|: "dlab\.\w+"', "", old)  # as in 0.6.0
        self.put({"old": {"generals/generals.py": old}, "edited": {"generals/generals.py": old + "print(1)\n"}})
        self.assertIn("unchanged starter", self.dlab("old", "--labs", "generals", "--dry-run"))
        self.assertNotIn("unchanged starter", self.dlab("edited", "--labs", "generals", "--dry-run"))
        old = starter("c")["shard/shard.c"].replace(b'#include "dlab_containers.h"\n', b"")  # as in 0.10.0
        self.put({"in c": {"shard/shard.c": old}})
        self.assertIn("unchanged starter", self.dlab("in c", "--labs", "shard", "--dry-run"))

    def test_edited_sdk_copies(self):
        sdk = starter("python")["dlab.py"]
        languages = "javascript-commonjs", "java", "c"
        unchanged = {f"{x}/{name}": text for x in languages for name, text in starter(x).items() if name != "dlab.json"}
        with tarfile.open(ROOT / "tests/compat/releases/c79551a6-interface.tar.xz") as archive:
            old = {x.name: archive.extractfile(x).read() for x in archive if x.name.endswith(("dlab.py", "dlab.js"))}
        self.assertTrue(old)
        self.put({**course(), "class": {
            "edited": {**BROKEN, "dlab.py": sdk + b"def solve(): pass\n"},
            "windows": {**BROKEN, "dlab.py": sdk.replace(b"\n", b"\r\n").decode().encode("utf-16")},
            "others": {**BROKEN, **unchanged, **below("old", old)}}})
        self.assertEqual(self.dlab("class", *ONE).count("edited copy of the SDK"), 1)
        self.assertRegex(self.output("index.html"), r">edited</a></td><td>dlab.py is an edited copy of the SDK")
        self.assertEqual(self.files_with("edited copy", folder="grades/students"), [])

    def test_each_released_sdk_is_known(self):
        known = (ROOT / "core/grade/score/identical_files.c").read_text()
        for commit in RELEASES:
            with subprocess.Popen(["git", "-C", ROOT, "archive", commit, "core/sdk"], stdout=subprocess.PIPE,
                                  stderr=subprocess.DEVNULL) as git:
                if not git.stdout.peek():
                    self.skipTest("needs the git history")
                with tarfile.open(fileobj=git.stdout, mode="r|") as archive:
                    hashes = {sdk_hash(x.name, archive.extractfile(x).read()): PurePath(x.name).name
                              for x in archive if re.fullmatch(SDK_FILE, x.name)}
            self.assertTrue(hashes)
            self.assertEqual({value: name for value, name in hashes.items() if value not in known}, {})

    def test_each_changed_starter_of_the_last_release_is_known(self):
        known = (ROOT / "core/grade/score/identical_files.c").read_text()
        git = ["git", "-C", ROOT]
        changed = subprocess.run([*git, "diff", "--name-only", "--diff-filter=M", RELEASES[-1], "--",
                                  "stages/*/start/*"], capture_output=True, text=True)
        if changed.returncode:
            self.skipTest("needs the git history")
        hashes = {sdk_hash(name, subprocess.check_output([*git, "show", f"{RELEASES[-1]}:{name}"])): name
                  for name in changed.stdout.split() if re.search(r"\.(py|c|go|js|java|rs)$", name)}
        known += " ".join(sdk_hash(name, (ROOT / name).read_bytes()) for name in hashes.values())
        self.assertEqual({value: name for value, name in hashes.items() if value not in known}, {})


class Rules(TermTest):
    def test_a_failure_cites_the_rule_with_its_text(self):
        lesson = next(ROOT.glob("stages/*/echo/guide.md")).read_text()
        self.put({**course(), "class/a": {**GOOD, "echo.py": ECHO.replace('m["body"].get("echo")', '"x"')}})
        self.dlab("class", *ONE)
        self.assertIn("Rule 1 of echo: Integrity. `echo_ok` returns", self.output("students/a/index.html"))
        results = json.loads(self.output("students/a/results.json"))
        self.assertIn("Lesson: Rule 1 of echo", results["tests"][0]["output"])
        self.put({"course/lessons/echo.md": lesson.replace("**Integrity.**", "**Integrity.** Our <own>\n   words.")})
        self.dlab("class", *ONE, "--regrade", "a")
        self.assertIn("Rule 1 of echo: Integrity. Our &lt;own&gt; words.", self.output("students/a/index.html"))


if __name__ == "__main__":
    main()
