#!/usr/bin/env python3
"""Starters in Python, C and Go validate requests, also in a workspace with the SDK of an earlier release."""
import json
import pathlib
import shutil
import subprocess
import sys

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1]))
from harness import ROOT, main
import starters


class Validation(starters.StarterCase):
    def test_every_python_starter(self):
        work = self.new("python")
        for lab in self.labs:
            if self.labs[lab]["calls"]:
                self.check_validation(work, lab, self.command(work, lab))

    def test_the_text_of_a_starter(self):
        paths = {"python": "spanner/spanner.py", "c": "spanner/spanner.c", "go": "spanner/main.go",
                 "javascript": "spanner/spanner.js", "java": "src/main/java/spanner/Main.java",
                 "rust": "spanner/src/main.rs"}
        for language, path in paths.items():
            text = (self.new(language) / path).read_text()
            code = [line for line in text.splitlines() if not line.lstrip().startswith(("#", "//", "/*", "*"))]
            self.assertNotRegex("\n".join(code), r'"lock"|\block:', "the reply's key is optional")
            self.assertIn('"lock"', text)
            self.assertEqual("startTs =" in text, language in ("java", "javascript"), language)
            has_page = (ROOT / f"stages/manual/{language}.md").exists()
            self.assertEqual(f"`dlab guide {language}`" in text, has_page, language)

    def test_threads(self):
        work = self.new("python-threads")
        self.check_validation(work, "kafka", self.command(work, "kafka"))

    def test_goroutines(self):
        self.need_go()
        work = self.new("goroutines")
        self.check_validation(work, "kafka", self.command(work, "kafka"))

    def need_go(self):
        if not shutil.which("go") or subprocess.run(["go", "doc", "time.UnixMilli"], capture_output=True).returncode:
            self.skipTest("Go 1.17 or newer is not installed")

    def check_old_workspaces(self, language, sdk):
        for release, words in (("0.1.0", ["next", "kafka"]), ("0.2.0", ["reset", "kafka"])):
            shutil.unpack_archive(ROOT / f"tests/compat/releases/{release}.tar.xz", self.folder / release)
            work = self.folder / release / language
            before = (work / sdk).read_bytes()
            if words[0] == "reset":  # it restores a lab that dlab.json already lists
                config = json.loads((work / "dlab.json").read_text())
                config["labs"]["kafka"] = json.loads((self.folder / "0.1.0" / language / "dlab.json").read_text())[
                    "labs"]["kafka"]
                (work / "dlab.json").write_text(json.dumps(config))
            self.dlab(*words, cwd=work)
            self.check_validation(work, "kafka", self.command(work, "kafka"))
            self.assertEqual((work / sdk).read_bytes(), before)

    def test_old_python_sdks(self):
        self.check_old_workspaces("python", "dlab.py")

    def test_old_c_sdks(self):
        self.check_old_workspaces("c", "dlab.h")

    def test_old_go_sdks(self):
        self.need_go()
        self.check_old_workspaces("go", "dlab.go")


main()
