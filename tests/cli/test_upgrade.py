#!/usr/bin/env python3
"""The progress and runs of old workspaces open, and SDKs that cannot run are refused (see tests/compat/releases)."""
import contextlib
import csv
import itertools
import json
import os
import re
import shutil
import sqlite3
import subprocess
import unittest
from pathlib import Path

from harness import DLAB, ROOT, Case, main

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

    def replace_sdk(self):
        shutil.copy(ROOT / "core/sdk/c/dlab.h", self.work)

    def configure(self, **keys):
        path = self.folder / "python/dlab.json"
        path.write_text(json.dumps({**json.loads(path.read_text()), **keys}))


class SecondRelease(Fixture):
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
        self.replace_sdk()
        self.dlab("new --add .")
        self.assertEqual(points(self.dlab("list --json")), self.earned)

    def test_read_only_progress_is_shown_and_reported(self):
        self.progress.chmod(0o444)
        before = self.progress.read_bytes()
        self.assertEqual(points(self.dlab("list --json", prefix=UNPRIVILEGED)), self.earned)
        self.replace_sdk()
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


class Refusal(Fixture):
    release = "0.1.0"
    RUN = "../c/.dlab/runs/raft-kv.basic.sim.1.db"
    # Raft needs timers, seeds, reports, the data folder and (for snapshots) the test's settings.
    RAFT = "test raft -t elect-one -t persist-all -t snap-bounded -j 1"

    def refused(self, command, reason="is the SDK of dlab 0.1.0", **options):
        output = self.dlab(command, status=2, **options)
        self.assertEqual(output.unwrapped.count(reason), 1, output)
        self.assertLess(len(output.splitlines()), 8, output)
        return output

    def follow(self, refusal):
        step = re.search("`(mv .*?)`", refusal.unwrapped)[1].replace("dlab new", f"{DLAB} new")
        subprocess.run(step, shell=True, cwd=self.work, check=True, capture_output=True)

    def test_each_command_of_the_workspace(self):
        before = self.dlab("list --json")
        for command in "test raft", "test raft --fabric proc", "run raft", "bench raft-kv", "explore raft":
            with self.subTest(command):
                self.refused(command)
        self.assertEqual(self.dlab("list --json"), before)
        self.assertEqual(list(self.work.glob("bin/*")), [])

    def test_watch_shows_it_and_waits(self):
        with subprocess.Popen([DLAB, "watch", "raft"], cwd=self.work, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True) as watch:
            try:
                shown = "".join(itertools.takewhile(lambda line: "Save a file" not in line, watch.stdout))
            finally:
                watch.terminate()
        self.assertIn("is the SDK of dlab 0.1.0", shown)

    def test_each_way_to_name_the_node(self):
        self.work = self.folder / "python"
        for command in ("test raft", "run -f sim", "explore raft", "bench raft-kv", f"replay --again {self.RUN}",
                        f"run --from {self.RUN} --at 0.01", f"debug {self.RUN} --node n1", "demo split-brain --plain"):
            with self.subTest(command):
                self.refused(f"{command} -- python3 raft/raft.py")
        self.refused("test raft -- sh -c 'python3 raft/raft.py'")
        self.refused("test raft -- python3 python/raft/raft.py", cwd=self.folder)

    def test_a_program_that_was_built_with_it(self):
        subprocess.run(["make", "-s", "bin/echo", "CFLAGS=-O0"], cwd=self.work, check=True)
        shutil.copy(self.work / "bin/echo", self.folder / "node")
        self.refused("test echo -- ./node", "written for protocol 1", cwd=self.folder)
        self.refused("maelstrom test -w echo --bin ./node", "written for protocol 1", cwd=self.folder)

    def test_another_node_still_runs(self):
        self.dlab(*"test echo -t one -- python3".split(), ROOT / "solutions/echo/python/echo.py")

    def check_step(self, language, sdk):
        self.work = self.folder / language
        edited = ((self.work / sdk).read_text() + "\n").replace("\n", "\r\n").encode()
        (self.work / sdk).write_bytes(edited)
        self.follow(self.refused(self.RAFT))
        self.dlab(self.RAFT)
        self.assertEqual((self.work / f"{sdk}.old").read_bytes(), edited)

    def test_the_step_in_python(self):
        self.check_step("python", "dlab.py")

    def test_the_step_in_c(self):
        self.check_step("c", "dlab.h")
        self.assertEqual(points(self.dlab("list --json")).items() & self.earned.items(), self.earned.items())

    @unittest.skipUnless(shutil.which("go"), "Go is not installed")
    def test_the_step_in_go(self):
        self.check_step("go", "dlab.go")

    @unittest.skipUnless(shutil.which("node"), "Node.js is not installed")
    def test_the_step_in_javascript(self):
        shutil.unpack_archive(ROOT / "tests/compat/releases/c79551a6-interface.tar.xz", self.folder / "third")
        self.work = self.folder / "third/javascript"
        self.follow(self.refused("test echo -t one", "is the SDK of dlab 0.3.0"))
        self.dlab("test echo -t one")

    def test_protocol_1_in_dlab_json(self):
        self.work = self.folder / "python"
        shutil.copy(ROOT / "core/sdk/python/dlab.py", self.work)
        self.configure(protocol=1)
        for command in "test echo", "test echo -- python3 echo/echo.py":
            self.refused(command, "asks for protocol 1")
        self.dlab("list")
        self.configure(protocol=2)
        self.dlab("test raft -t elect-one")

    def test_its_files_still_open(self):
        for command in "plan", "guide raft", "hint raft", "reset raft":
            self.dlab(command)
        self.assertTrue((self.work / "raft.old/raft.c").exists())

    def test_grading_gives_no_score(self):
        shutil.unpack_archive(ROOT / "tests/compat/releases/c79551a6-interface.tar.xz", self.folder / "third")
        self.work = self.folder / "class"
        self.work.mkdir()
        shutil.copytree(self.folder / "python", self.work / "declared")
        shutil.copy(ROOT / "core/sdk/python/dlab.py", self.work / "declared")
        (self.work / "declared/dlab.json").write_text(
            (self.folder / "python/dlab.json").read_text().replace("{", '{"protocol": 1,', 1))
        for old in "python", "c", "third/javascript":
            (self.folder / old).rename(self.work / Path(old).name)
        output = self.says("grade class --labs echo --box none -j 1 -o grades", cwd=self.folder, status=3)
        for reason in "dlab.py is the SDK", "dlab.h is the SDK", "dlab.js is the SDK", "asks for protocol 1":
            self.assertIn(reason, output)
        for name in "grades.csv", "missing.csv":
            with open(self.folder / "grades" / name, encoding="utf-8") as table:
                self.assertEqual(list(csv.DictReader(table)), [], name)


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
