"""`dlab grade` gives 0 points for a student's mistake, and no grade for something that this machine lacks."""
import json
import re
import shutil

from class_fixtures import NODE, GradingTest, correct, run_by, starter
from harness import SOAK, main


def edited(language, file, old, new):
    files = starter(language)
    assert old.encode() in files[file]
    return {**files, file: files[file].replace(old.encode(), new.encode(), 1)}


def printing(language, output):
    """A workspace whose build fails with the output of a compiler that need not be installed."""
    return {**starter(language), "output": output,
            "dlab.json": run_by("bin/echo", build=["sh", "-c", "cat output; exit 1"])["dlab.json"]}


class Blame(GradingTest):
    def expect(self, mistakes, missing):
        """Both map a submission's name to its files, and to a text that its report must quote."""
        self.put({"class": {name: files for name, (files, _) in {**mistakes, **missing}.items()}})
        said = self.grade("class", status=3)
        header, *rows = self.table("grades.csv")
        # A download that is mostly unchanged starters is held, and then has provisional scores.
        scores = {row[0]: float(row[header.index("total")] or row[header.index("held")].split()[1]) for row in rows}
        self.assertEqual(scores, dict.fromkeys(mistakes, 0), said)
        for name, (_, error) in mistakes.items():
            self.assertIn(error, json.loads(self.output(f"students/{name}/results.json"))["tests"][0]["output"])
        for name, (_, error) in missing.items():
            self.assertRegex(said, f"  {name}: .*(not available here|another version).*{re.escape(error)}")

    def need(self, tool):
        if not shutil.which(tool):
            self.skipTest(f"{tool} is not installed")

    def test_a_broken_import_costs_only_its_lab(self):
        self.put({"class/sa": {**correct(), "unique-ids/unique-ids.py": "import dlab\n"}})
        self.grade("class", labs="echo,unique-ids")
        self.assertEqual(self.table("grades.csv")[1], ["sa", "100", "0", "100", "200"])
        self.assertIn("No module named &#39;dlab&#39;", self.output("students/sa/index.html"))

    def test_python(self):
        def importing(line):
            return edited("python", "echo/echo.py", "import dlab ", line + " ")
        self.put({"class/linked/echo": {}})
        (self.folder / "class/linked/echo/dlab.py").symlink_to("../dlab.py")
        self.expect({"typo": (importing("import dalb"), "'dalb'"), "case": (importing("import Dlab"), "'Dlab'"),
                     "submodule": (importing("import dlab.node"), "'dlab.node'"),
                     "one-file": ({"echo.py": "import dlabb\n"}, "'dlabb'")},
                    {"library": (importing("import no_such_library"), "no_such_library"),
                     "lookalike": ({"echo.py": "raise ModuleNotFoundError(\"No module named 'dlib'\")"}, "dlib"),
                     "in-handler": ({"echo.py": NODE.replace(b"    node.reply", b"    import no_such\n    node.reply")},
                                    "no_such"),
                     "linked": ({**correct(), "echo/echo.py": "import dlab\n"}, "'dlab'")})

    def test_a_misspelled_standard_name(self):
        def python(line):
            return {"echo.py": line + "\n"}
        self.expect({"swapped": (python("import jsno"), "'jsno'"), "dropped": (python("import threding"), "threding"),
                     "class": (python("from collections import defaultdic"), "defaultdic"),
                     "c": (printing("c", "echo.c:1:10: fatal error: stdoi.h: No such file or directory"), "stdoi.h"),
                     "go": (printing("go", "main.go:2:8: package encoding/jsno is not in GOROOT (/go)"), "jsno"),
                     "js": (printing("javascript", "Error: Cannot find module 'readlin'"), "readlin")},
                    {"library": (printing("python", "No module named 'ujson'"), "ujson"),
                     "newer": (python("from typing import FromTheFuture"), "FromTheFuture"),
                     "own-module": (python("import elect"), "elect"),
                     "own-file": ({**printing("python", "No module named 'collection'"), "lib/collection.py": ""},
                                  "collection")})

    def test_the_students_own_text_is_not_a_message_of_a_tool(self):
        def logging(text):
            return {"echo.py": f"import sys\nsys.exit({text!r})\n"}, text
        gcc = 'echo.c:1:9: error: expected ;\n    1 | puts("cannot resolve host")\n      |     ^'
        javac = 'Main.java:1: error: \';\' expected\n  log("dial tcp")\n                 ^\n1 error'
        shells = ["sh: 1: tool: not found", "/bin/sh: tool: not found", "./run: 3: tool: not found",
                  "./run: line 3: tool: command not found", "zsh:1: command not found: tool"]
        self.expect({"hash": logging("hash: key: not found"), "command": logging("error: command not found"),
                     "gcc": (printing("c", gcc), "expected"), "javac": (printing("java", javac), "expected")},
                    {f"shell{i}": (printing("c", line), "tool") for i, line in enumerate(shells)})

    def test_c(self):
        def including(header):
            return edited("c", "echo/echo.c", '"dlab.h"', header)
        self.expect({"typo": (including('"dlb.h"'), "dlb.h"), "folder": (including('"sdk/dlab.h"'), "sdk/dlab.h")},
                    {"library": (including("<no_such.h>"), "no_such.h"),
                     "works-on-macos": (including('"Dlab.h"'), "Dlab.h"),
                     "flattened": ({"echo.c": '#include "sdk/dlab.h"\nint main(void) {}\n', "dlab.h": ""}, "sdk/")})

    def test_javascript(self):
        def requiring(module):
            return edited("javascript-commonjs", "echo/echo.js", '"../dlab.js"', module)

        def importing(module):
            return edited("javascript", "echo/echo.js", '"../dlab.js"', module)
        self.need("node")
        nested = {"echo/a.js": 'require("./b")', "echo/b.js": 'require("./c")',
                  "echo/c.js": 'require("no-such")'}
        self.expect({"package": (requiring('"dlab"'), "'dlab'"), "folder": (requiring('"./dlab.js"'), "./dlab.js"),
                     "import": (importing('"dlab"'), "'dlab'"), "path": (importing('"./dlab.js"'), "dlab.js")},
                    {"library": (requiring('"no-such"'), "no-such"), "module": (importing('"no-such"'), "no-such"),
                     "nested": ({**requiring('"./a"'), **nested}, "MODULE_NOT_FOUND")})

    def test_messages_of_go_java_and_rust(self):
        mistakes = [("go", "echo/main.go:2:8: package dlabb is not in GOROOT (/usr/lib/go/src/dlabb)"),
                    ("go", "echo/main.go:2:8: package dlab/sdk is not in std (/usr/lib/go/src/dlab/sdk)"),
                    ("go", "echo/main.go:2:8: no required module provides package example.org/dlab; to add it:"),
                    ("java", "echo/Main.java:1: error: package dlab does not exist"),
                    ("java", "echo/Main.java:9: error: package system does not exist"),
                    ("java", "Main.java:1: error: package java.utl does not exist\nimport java.utl.*;"),
                    ("java", "Main.java:9: error: package nod does not exist\n    nod.peers.size();"),
                    ("rust", "error[E0432]: unresolved import `dlabb`"),
                    ("rust", "error[E0432]: unresolved import `dlab::Nod`"),
                    ("rust", "error[E0433]: failed to resolve: use of undeclared crate or module `io`")]
        missing = [("go", "echo/main.go:2:8: package slices is not in GOROOT (/usr/lib/go/src/slices)", "slices"),
                   ("java", "echo/Main.java:1: error: package com.google.gson does not exist\n" +
                    "echo/Main.java:9: error: cannot find symbol\n" * 99, "com.google.gson"),
                   ("java", "Main.java:1: error: package mjson does not exist\nimport mjson.Json;", "mjson"),
                   ("rust", "error[E0432]: unresolved import `serde`", "serde"),
                   ("rust", "error[E0433]: failed to resolve: use of unresolved module or unlinked crate `rand`",
                    "rand")]
        self.expect({f"mistake{i}": (printing(*case), case[1]) for i, case in enumerate(mistakes)},
                    {f"missing{i}": (printing(*case), name) for i, (*case, name) in enumerate(missing)})

    def compile(self, tool, language, file, line, mistake, library):
        """Checks that the installed compiler still words its messages as the test above does."""
        if not SOAK:
            self.skipTest(f"{tool} runs only with DLAB_SOAK")
        self.need(tool)
        self.expect({"mistake": (edited(language, file, line, mistake), "dlabb")},
                    {"library": (edited(language, file, line, library), "nosuch")})

    def test_go(self):
        self.compile("go", "go", "echo/main.go", '"dlab"', '"dlabb"', '"example.org/nosuch"')

    def test_java(self):
        self.compile("javac", "java", "src/main/java/echo/Main.java", "public final", "import dlabb.*;\nfinal",
                     "import org.nosuch.*;\nfinal")

    def test_rust(self):
        self.compile("cargo", "rust", "echo/src/main.rs", "use dlab::", "use dlabb::", "use nosuch::X;\nuse dlab::")


if __name__ == "__main__":
    main()
