"""`dlab grade` finds and repairs work however it is packed, and never gives 0 to what it cannot read."""
import json
import shutil
import unittest

from class_fixtures import (NODE, GradingTest, below, correct, mock_canvas, run_by, solution, starter, unbuildable,
                            zipped)
from harness import main, run

MACH_O = b"\xcf\xfa\xed\xfe" + bytes(4096)


class Intake(GradingTest):
    def test_packing_habits(self):
        in_c = {**starter("c"), "echo/echo.c": solution("echo/c/echo.c")}
        script = (b"#!/usr/bin/env python\n" + NODE).replace(b"\n", b"\r\n")
        packages = {f"node_modules/p{i // 100}/{i}.js": b"" for i in range(20100)}
        cases = {
            "report-beside.zip": (zipped({**below("lab", correct()), "report.pdf": "%PDF"}), "work in lab/"),
            "no-json": ({k: v for k, v in correct().items() if k != "dlab.json"}, "default command"),
            "bom": ({**correct(), "dlab.json": b"\xef\xbb\xbf" + correct()["dlab.json"]}, "byte order mark"),
            "python": (run_by("python", "echo/echo.py"), 'with "python3"'),
            "py": (run_by("py", "-3", "echo/echo.py"), 'with "python3"'),
            "backslash": (run_by("python3", "echo\\echo.py"), 'with "echo/echo.py"'),
            "venv": ({**run_by(".venv/bin/python", "echo/echo.py"), ".venv/bin/python": MACH_O}, "skipped .venv/"),
            "exec-bit.zip": (zipped({**run_by("./echo/echo.py"), "echo/echo.py": script}), "executable"),
            "old-binary.zip": (zipped({**in_c, "bin/echo": MACH_O}), "prebuilt bin/echo"),
            "node-modules.zip": (zipped({**correct(), **packages}), "skipped node_modules/"),
            "umlaut.zip": (zipped(below("Übung 1", correct())), "Übung 1/"),
            "one-c-file": ({"echo.c": in_c["echo/echo.c"]}, "starter's Makefile"),
        }
        self.put({"class": {name: files for name, (files, _) in cases.items()}})
        self.env["LC_ALL"] = "C"
        said = self.grade("class")
        self.assertEqual(self.scores(), {name.removesuffix(".zip"): 100 for name in cases})
        for name, (_, note) in cases.items():
            results = json.loads(self.output(f"students/{name.removesuffix('.zip')}/results.json"))
            self.assertIn(note, results["output"])
            self.assertIn(note, said)

    def test_dry_run_finds_the_program_and_writes_nothing(self):
        cases = {
            "windows-paths": run_by("C:\\Python312\\python.exe", "C:\\Users\\a\\lab\\Echo\\Echo.py"),
            "mac-paths": run_by("/opt/homebrew/bin/python3.12", "/Users/a/lab/echo/echo.py"),
            "utf-16": {**correct(), "dlab.json": correct()["dlab.json"].decode().encode("utf-16")},
            "invalid-json": {**correct(), "dlab.json": "{,}"},
            "powershell.zip": zipped({"lab\\" + k.replace("/", "\\"): v for k, v in correct().items()}),
            "nested.ZIP": zipped({"a/inner.zip": zipped(correct()), "__MACOSX/a/._inner.zip": "x"}),
            "legacy-encoding.zip": zipped(below("QQQQQQ", correct())).replace(b"QQQQQQ", b"\x9abung1"),
            "named-env": {"echo/echo.py": NODE, "my env/pyvenv.cfg": "", "my env/lib/echo.py": ""},
            "env-in-lab": {**correct(), "echo/pyvenv.cfg": ""},
            "unzipped-too": {"lab": correct(), "lab copy": correct(), "echo.py": NODE},
        }
        self.put({"class": cases})
        said = self.grade("class", "--dry-run")
        self.assertEqual(said.count('echo: {"run":["python3","echo/echo.py"]}'), len(cases), said)
        self.assertEqual([path.name for path in self.folder.iterdir()], ["class"])

    def test_class_or_submission(self):
        self.put({"all.zip": zipped({**below("x/student-a", correct()), "x/student-b.zip": zipped(correct())}),
                  "one.zip": zipped({**below("lab", correct()), "docs/report.pdf": ""}),
                  "bare": {"echo/echo.py": NODE, "notes.txt": ""},
                  "lookalike": {"cs_101_2025_a.py": NODE, "cs_101_2025_b.py": NODE}})
        for path, found in {"all.zip": "2 submissions.", "one.zip": "1 submission.", "bare": "1 submission.",
                            "lookalike": "2 submissions."}.items():
            self.assertIn("Found " + found, self.grade(path, "--dry-run"))

    @unittest.skipUnless(shutil.which("git"), "git is not installed")
    def test_a_repository_without_a_working_tree(self):
        self.put({"work": correct()})
        for words in ("-C work init -q", "-C work add .", "-C work commit -qm solved",
                      "clone -q --bare work class/a.git", "init -q --bare class/empty.git"):
            run("git", "-c", "user.name=a", "-c", "user.email=a@example.org", *words.split(), cwd=self.folder)
        said = self.grade("class", status=None)
        self.assertRegex(said, r"\ba(\.git)? +100 of 100 points")
        self.assertIn("git cannot read a commit", said)

    def test_unreadable_is_not_zero(self):
        cases = {
            "truncated.zip": (zipped(correct())[:900], "damaged"),
            "empty": ({}, "no files"),
            "only-report": ({"report.pdf": "%PDF"}, "found no code"),
            "two-versions": ({"v1": starter("python"), "v2": correct()}, "several different workspaces"),
            "loose-file": ({"lab": starter("python"), "echo.py": NODE}, "echo.py differs"),
            "no-interpreter": (run_by("no-such-interpreter", "echo/echo.py"), "needs no-such-interpreter"),
            "no-module": ({"echo.py": "import no_such_module"}, "needs a module"),
        }
        self.put({"class": {"zero": unbuildable(), **{name: files for name, (files, _) in cases.items()}}})
        with mock_canvas("sis_login_id:zero", "sis_login_id:empty") as (url, pushed):
            said = self.grade("class", "--push", url, status=3)
        self.assertEqual((self.scores(), pushed), ({"zero": 0}, {"sis_login_id:zero": "0"}))
        self.assertEqual(self.table("canvas.csv")[2:], [["", "", "", "zero", "", "0"]])
        self.assertEqual(self.table("moodle.csv")[1:], [["zero", "", "0"]])
        for name, (_, reason) in cases.items():
            for text in said, self.output("index.html"):
                self.assertRegex(text, f"{name.removesuffix('.zip')}.*{reason}")

    def test_a_missing_dependency_is_not_zero(self):
        def printing(text):
            return run_by("bin/echo", build=["sh", "-c", 'echo "$0"; exit 1', text])
        cases = {
            "header": (run_by("bin/echo", build=["cc", "-include", "no_such.h", "-xc", "-"]), "no_such.h"),
            "tool": (run_by("bin/echo", build=["sh", "-c", "no-such-tool"]), "no-such-tool"),
            "wrapped": (run_by("sh", "-c", "no-such-interpreter"), "no-such-interpreter"),
            "newer-python": ({"echo.py": "from typing import NoSuchName"}, "NoSuchName"),
            "newer-go": (printing("go.mod:3: invalid go version '1.22.0': must match format 1.23"), "1.22.0"),
        }
        self.put({"class": {"typo": printing("echo.c:1:5: error: expected ';'"),
                            **{name: files for name, (files, _) in cases.items()}}})
        (self.folder / "class/typo/sdk.py").symlink_to("dlab.py")
        said = self.grade("class", status=3)
        self.assertEqual(self.scores(), {"typo": 0})
        self.assertIn("skipped sdk.py, because links are not followed", said)
        for name, (_, reason) in cases.items():
            self.assertRegex(said, f"{name}: .*(not available here|another version).*{reason}")

    def test_numbered_canvas_uploads(self):
        self.put({"class": {"a_1_2_echo.py": NODE, "a_1_3_figure-1.png": "1", "a_1_4_figure-2.png": "2",
                            "b_5_6_echo-1.py": NODE, "b_5_7_echo-2.py": ""}})
        said = self.grade("class", "--dry-run", status=3)
        self.assertRegex(said, "(?s)a_1 +ready.*b_5: .*several versions of echo.py")

    def test_a_missing_lab_earns_zero_beside_a_readable_one(self):
        self.put({"class/student-a": {"dlab.json": unbuildable()["dlab.json"]}})
        self.assertIn("raft: no code was submitted", self.grade("class", labs="echo,raft"))
        self.assertEqual(self.table("grades.csv")[1], ["student-a", "0", "0", "0", "200"])

    def test_a_changed_submission_is_graded_again(self):
        self.put({"first/student-a": starter("python"), "second/student-a": correct()})
        self.grade("first")
        page = self.output("students/student-a/index.html")
        self.assertRegex(page, r"(?s)Expected.*Observed.*dlab test echo --test one --seed \d+.*echo-one.html")
        self.assertRegex(self.output("index.html"),
                         "(?s)Score distribution.*Most-failed.*1 of 1.*Needs attention.*scored 0 points")
        self.assertIn("the submission changed", self.grade("second"))
        self.assertEqual(self.scores(), {"student-a": 100})
        self.assertFalse(list(self.folder.glob("grades/students/student-a/echo-*")))
        timings = self.output("students/student-a/junit.xml")
        self.assertNotIn("graded again", self.grade("second"))
        self.assertEqual(self.output("students/student-a/junit.xml"), timings)

    def test_foreign_files_in_the_output_folder_survive(self):
        self.put({"desk/student-a": unbuildable()})
        self.assertIn("choose another --out", self.grade("desk", "--out", ".", status=2))
        self.assertTrue((self.folder / "desk/student-a/dlab.json").exists())

    def test_similarity(self):
        raft = solution("raft/python/raft.py")
        with open(json.decoder.__file__, "rb") as file:
            library = file.read()
        untouched = {**starter("python-threads"), "vendor/lib.py": library, "dlab.json": unbuildable()["dlab.json"]}
        self.put({"class": {"starter-a": untouched, "starter-b": untouched,
                            "copy": {**unbuildable(), "raft/raft.py": raft},
                            "pair-a": {**unbuildable(), "x.py": library},
                            "pair-b": {**unbuildable(), "y.py": library.replace(b"nextchar", b"c")}}})
        self.grade("class")
        page = self.output("index.html")
        self.assertRegex(page, ">copy<.*a copy of the reference solution for raft<")
        self.assertRegex(page, ">pair-a<.*shares code with pair-b")
        self.assertNotRegex(page, ">starter-.<.*(shares|reference)")
        self.assertNotIn("reference", self.output("students/copy/index.html"))
        disguised = {**unbuildable(), "vendor/x.py": raft.replace(b"term", b"epoch")}
        self.put({"everyone": {f"student-{i}": disguised for i in range(7)}})
        self.assertEqual(self.grade("everyone").count("% of the reference solution for raft\n"), 7)


if __name__ == "__main__":
    main()
