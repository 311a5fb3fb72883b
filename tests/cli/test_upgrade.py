#!/usr/bin/env python3
"""Workspaces, progress and run files of earlier releases keep working (fixtures: tests/compat/releases)."""
import contextlib
import json
import os
import shutil
import sqlite3
import subprocess
import unittest
from pathlib import Path

from harness import ROOT, Case, main

# Root could write to read-only files.
UNPRIVILEGED = ["setpriv", "--bounding-set=-dac_override", "--inh-caps=-dac_override"] if os.getuid() == 0 else []


def points(listing):
    return {lab["id"]: lab["earned"] for lab in json.loads(listing)["labs"] if lab["earned"]}


class Fixture(Case):
    release = "0.2.0"
    env = {"CFLAGS": "-O0"}

    def setUp(self):
        super().setUp()
        shutil.unpack_archive(ROOT / f"tests/compat/releases/{self.release}.tar.xz", self.folder)
        self.work = self.folder / "c"
        self.progress = self.folder / "c/.dlab/progress.db"
        self.earned = points((self.folder / "list.json").read_text())

    def configure(self, **keys):
        path = self.folder / "python/dlab.json"
        path.write_text(json.dumps({**json.loads(path.read_text()), **keys}))


class SecondRelease(Fixture):
    def check_language(self, language, sdk, edit):
        """Raft needs timers, seeds, reports, the data folder and (for snapshots) the test's settings."""
        path = self.folder / language / sdk
        edited = (path.read_text() + edit).replace("\n", "\r\n").encode()
        path.write_bytes(edited)
        self.dlab("test raft -t elect-one -t persist-all -t snap-bounded --check-determinism",
                  cwd=self.folder / language)
        self.assertEqual(path.read_bytes(), edited)

    def test_python(self):
        self.check_language("python", "dlab.py", "MINE = 1\n")

    def test_c(self):
        self.check_language("c", "dlab.h", "#define MINE 1\n")

    @unittest.skipUnless(shutil.which("go"), "Go is not installed")
    def test_go(self):
        if subprocess.run(["go", "doc", "time.UnixMilli"], capture_output=True).returncode:
            self.skipTest("the released SDKs need a newer Go")
        self.check_language("go", "dlab.go", "const Mine = 1\n")

    def test_command_from_outside_the_workspace(self):
        self.dlab("test raft -t elect-one -- python3 python/raft/raft.py", cwd=self.folder)

    def test_grade(self):
        self.dlab("grade --labs unique-ids --box none --seeds 1 --storms 7 -o grades python", cwd=self.folder)
        self.assertIn(",100", (self.folder / "grades/grades.csv").read_text())

    def test_points_are_kept(self):
        self.assertEqual((self.earned["echo"], self.earned["raft-kv"]), (100, 100))
        for _ in range(2):
            self.assertEqual(points(self.dlab("list --json")), self.earned)
        tests = {test["id"]: test for test in json.loads(self.dlab("list raft-kv --json"))["labs"][0]["tests"]}
        self.assertEqual((tests["snap-sessions"]["passed"], tests["snap-sessions"]["attempts"]), (True, 1))
        self.assertIn("dlab test sockets", self.dlab("next"))
        self.dlab("solution raft-kv")

    def test_points_are_kept_after_replacing_the_sdk(self):
        with contextlib.closing(sqlite3.connect(self.progress)) as db, db:
            db.execute("DELETE FROM tests WHERE lab = 'raft-kv'")  # its test names would reveal the release
        del self.earned["raft-kv"]
        (self.folder / "c/dlab.h").unlink()
        self.dlab("new --add .")
        self.assertEqual(points(self.dlab("list --json")), self.earned)

    def test_read_only_progress_is_shown_and_reported(self):
        self.progress.chmod(0o444)
        before = self.progress.read_bytes()
        self.assertEqual(points(self.dlab("list --json", prefix=UNPRIVILEGED)), self.earned)
        self.assertIn("read-only", self.dlab("test echo -t one", prefix=UNPRIVILEGED))
        self.assertEqual(self.progress.read_bytes(), before)

    def test_hints_continue_under_a_former_test_name(self):
        self.assertIn("map-basic, hint 2", self.dlab("hint raft-kv basic"))

    def test_run_file(self):
        then = [json.loads(line) for line in (self.folder / "export.json").read_text().splitlines()]
        for name in ("basic", "map-basic"):
            now = [json.loads(line) for line in self.dlab(f"export raft-kv/{name} --as json").splitlines()]
            self.assertEqual(len(now), len(then))
            for old, new in zip(then, now):
                self.assertEqual({key: new.get(key) for key in old}, old)
        self.assertIn("init_ok", self.dlab("replay raft-kv/basic --type init_ok"))


class FirstRelease(SecondRelease):
    release = "0.1.0"

    def test_proc(self):
        self.dlab("test unique-ids -t restart --fabric proc")

    def test_strict_maelstrom_node_can_choose_protocol_2(self):
        shutil.copy(ROOT / "tests/nodes/maelstrom/strict.py", self.folder / "python/echo/echo.py")
        self.configure(protocol=2)
        self.dlab("test echo -t one --fabric proc", cwd="../python")


class Formats(Fixture):
    def test_newer_databases_are_refused_and_left_alone(self):
        for path, command in ((self.progress, "list"), (next(self.folder.glob("c/.dlab/runs/*.db")), "replay")):
            with contextlib.closing(sqlite3.connect(path)) as db:
                db.execute("PRAGMA user_version=99")
            before = path.read_bytes()
            self.assertIn("newer dlab", self.dlab(command, status=3))
            self.assertEqual(path.read_bytes(), before)
        self.assertIn("newer dlab", self.dlab("test echo -t one"))

    def test_newer_hint_history(self):
        (self.folder / "c/.dlab/hints.json").write_text('{"_format": 2}')
        self.assertIn("newer dlab", self.dlab("hint echo one", status=3))

    def test_newer_workspace(self):
        for keys in ({"format": 2}, {"format": 1, "protocol": 3}):
            self.configure(**keys)
            self.assertIn("newer dlab", self.dlab("list", cwd="../python", status=2))

    def test_newer_sdk(self):
        for sdk, marker in (("python/dlab.py", "SDK_VERSION = "), ("c/dlab.h", "DLAB_SDK_VERSION "),
                            ("go/dlab.go", "SDKVersion = ")):
            copy = self.folder / "python" / Path(sdk).name
            copy.write_text((ROOT / "core/sdk" / sdk).read_text().replace(marker, marker + "9"))
            self.assertIn(f"{copy.name} comes from a newer dlab", self.dlab("test echo", cwd="../python", status=2))
            copy.unlink()

    def test_dlab_json_from_windows(self):
        path = self.folder / "c/dlab.json"
        text = path.read_text().replace("\n", "\r\n")
        path.write_bytes(text.encode("utf-8-sig"))
        self.dlab("next")
        self.dlab("new --add .")
        path.write_bytes(text.encode("utf-16"))
        self.assertIn("save it as UTF-8", self.dlab("next", status=2))

    def test_installation_without_solutions(self):
        (self.folder / "stages").symlink_to(ROOT / "stages")
        home = ["env", f"DLAB_HOME={self.folder}"]
        for command in ("solution raft", "compare raft-kv"):
            self.assertIn("not included in this installation", self.dlab(command, status=3, prefix=home))
        self.assertIn("Week 1", self.dlab("plan", prefix=home))
        self.assertNotIn("compare", self.dlab("next", prefix=home))

    def test_demos_without_solutions(self):
        (self.folder / "stages").symlink_to(ROOT / "stages")
        home = ["env", f"DLAB_HOME={self.folder}"]
        self.assertIn("no reference solutions", self.dlab("demo cap", status=3, prefix=home))
        (self.folder / "recordings").mkdir()
        self.dlab(f"demo cap --record {self.folder}/recordings/cap.db")
        self.assertNotIn(str(ROOT).encode(), (self.folder / "recordings/cap.db").read_bytes())
        self.assertEqual(self.dlab("demo cap --record -", prefix=home), self.dlab("demo cap --record -"))
        self.assertIn("The end", self.dlab("demo cap", prefix=home))
        self.assertIn("demos play from recordings", self.dlab("demo cap --seed 2", status=3, prefix=home))


if __name__ == "__main__":
    main()
