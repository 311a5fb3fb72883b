#!/usr/bin/env python3
"""Practising a lab after `dlab reset` loses neither code nor points, and neither does a damaged progress file."""
import json
import os
import random
import re
import shutil
import subprocess
from concurrent.futures import ThreadPoolExecutor

from harness import DLAB, ROOT, SOAK, main, run
from learner_fixtures import WorkspaceTest

RIGHT = (ROOT / "solutions/echo/python/echo.py").read_text()
CUTS_LONG_LINES = RIGHT.replace('msg["body"].get("echo")', 'cut(msg["body"].get("echo"))').replace(
    "node = ", "cut = lambda value: value[:9999] if isinstance(value, str) else value\nnode = ")
ALWAYS_WRONG = RIGHT.replace('msg["body"].get("echo")', '"wrong"')
PROGRESS = ".dlab/progress.db"


class Model:
    """The learner's progress, as sets of tests."""

    def __init__(self, tests):
        self.tests = tests
        self.passed, self.violated, self.kept = set(), set(), set()
        self.is_practice = False
        self.results, self.began = [], 0  # an attempt has all results since it began, even if it was set aside
        self.set_aside = {}  # by code

    @property
    def passed_in_attempt(self):
        return {test for test, passes in self.results[self.began:] if passes}

    @property
    def failing(self):
        return {test for test, passes in dict(self.results[self.began:]).items() if not passes}

    def earning(self):
        return self.kept | (self.passed - self.violated)

    def open_tests(self):
        return [test for test in self.tests if test not in self.passed_in_attempt - self.violated]

    def is_finished(self):
        return self.is_practice or not self.open_tests()

    def next_test(self):
        return ([test for test in self.tests if test in self.violated & self.failing] + self.open_tests() + [None])[0]

    def record(self, test, passes):
        self.results.append((test, passes))
        if passes:
            self.passed.add(test)
            self.violated = self.violated - {test}
        elif not self.is_practice:
            self.violated = self.violated | {test}

    def reset(self, leaving, restored):
        self.set_aside[leaving] = self.began, self.is_practice, self.kept, self.violated
        new = len(self.results), self.is_finished(), self.earning(), self.violated
        self.began, self.is_practice, self.kept, self.violated = self.set_aside.get(restored, new)


class Practice(WorkspaceTest):
    def setUp(self):
        super().setUp()
        self.env = {**self.env, "TMPDIR": str(self.folder), "DOCKER_HOST": f"unix://{self.folder}/none"}
        self.node = self.work / "echo/echo.py"
        self.starter = self.node.read_text()
        self.points = {test["id"]: test["points"] for test in self.echo()["tests"]}

    def echo(self):
        return json.loads(self.dlab("list echo --json").stdout)["labs"][0]

    def record_passes(self, tests):
        """Stands in for the slow tests. The backup gets these rows with the next real test."""
        self.sql(PROGRESS, "INSERT INTO tests VALUES('echo', ?, 1, 1, 1, 'PASS', '', 1, 1) ON CONFLICT(lab, test) "
                 "DO UPDATE SET attempts = attempts + 1, passes = passes + 1", *[[test] for test in tests])

    def finish(self):
        self.node.write_text(RIGHT)
        self.dlab("test echo -t one")
        self.record_passes(self.points)


class Sequences(Practice):
    RUN = ("one", "long-line")

    def run_test(self, test=None):
        test = test or self.random.choice(self.RUN)
        passes = self.code.startswith(RIGHT) or (test == "one" and self.code.startswith(CUTS_LONG_LINES))
        self.dlab(f"test echo -t {test} -j 1", status=0 if passes else 1)
        self.model.record(test, passes)

    def run_all(self):
        for test in self.RUN:
            self.run_test(test)
        if self.code.startswith(RIGHT):
            others = set(self.points) - set(self.RUN)
            self.record_passes(others)
            for test in others:
                self.model.record(test, True)
            self.run_test()

    def edit(self):
        self.code = self.random.choice([RIGHT, RIGHT, CUTS_LONG_LINES, ALWAYS_WRONG]) + f"# {self.random.random()}\n"
        self.node.write_text(self.code)

    def reset(self, command="reset echo", code=None):
        self.undo_command, folder = re.search(r"undo this: dlab (.* (\S+))", self.dlab(command)).groups()
        self.assertNotIn(folder, self.backups)
        self.model.reset(self.code, code)
        self.backups[folder], self.code = self.code, code or self.starter

    def undo(self):
        if self.backups:
            self.reset(self.undo_command, list(self.backups.values())[-1])

    def clean(self):
        erases = self.random.random() < 0.3
        self.dlab("clean --all --yes" if erases else "clean")
        self.model = Model(list(self.points)) if erases else self.model

    def damage(self):
        if (self.work / PROGRESS).exists():
            os.truncate(self.work / PROGRESS, self.random.choice([0, 50, 5000]))

    def check(self):
        model, echo = self.model, json.loads(run(DLAB, "list", "echo", "--json", cwd=self.work).stdout)["labs"][0]
        self.assertEqual(self.node.read_text(), self.code)
        self.assertEqual({path.parent.name: path.read_text() for path in self.work.glob("echo.old*/echo.py")},
                         self.backups)
        self.assertEqual(echo["earned"], sum(self.points[test] for test in model.earning()))
        self.assertEqual(echo["safety_violation"], bool(model.violated))
        self.assertEqual(echo["fails_since_reset"], bool(model.kept & model.failing))
        self.assertEqual(self.dlab("solution echo --raw", status=None).returncode == 0, model.is_finished())
        now = re.search(r'Now: test "(\S+)" of echo', self.says("next"))
        self.assertEqual(now and now[1], model.next_test())

    def test_random_sequences_agree_with_the_model(self):
        steps = [self.run_test, self.run_all, self.edit] * 2 + [self.reset, self.undo, self.clean, self.damage]
        self.code, self.backups, states = self.starter, {}, set()
        for seed in range(30 if SOAK else 3):
            self.dlab("clean --all --yes")
            self.random, self.model, history = random.Random(seed), Model(list(self.points)), []
            for step in self.random.choices(steps, k=30):
                history.append(step.__name__)
                try:
                    step()
                    self.check()
                except AssertionError as error:
                    raise AssertionError(f"seed {seed}, after {history}") from error
                if self.model.kept & self.model.failing:
                    states.add(self.model.is_practice)
        self.assertEqual(states, {False, True}, "the sequences must fail in both a finished and an unfinished lab")


class Reset(Practice):
    def test_the_list_says_that_the_current_code_fails(self):
        self.finish()
        self.dlab("reset echo")
        self.dlab("test echo -t one", status=1)
        self.assertRegex(self.dlab("list"), "echo .* 100/100 .*current code fails one")

    def test_hints_and_next_begin_again_and_practice_can_be_left(self):
        self.finish()
        first = self.dlab("hint echo one")
        self.dlab("reset echo")
        self.assertEqual(self.dlab("hint echo"), first)
        for lab in "sockets", "echo":
            self.dlab("next", lab)
            self.assertEqual(self.current_lab(), lab)

    def test_a_reset_says_that_it_left_the_hints(self):
        self.dlab("hint echo one")
        hints = self.work / ".dlab/hints.json"
        hints.write_text(json.dumps({**json.loads(hints.read_text()), "_format": 99}))
        self.assertIn("hints were not reset", self.dlab("reset echo"))

    def test_an_undone_reset_leaves_points_and_hints_as_they_were(self):
        self.node.write_text(RIGHT)
        self.dlab("test echo -t one")
        first_hint = self.dlab("hint echo one")
        self.dlab("reset echo")
        self.node.write_text(ALWAYS_WRONG)
        self.dlab("test echo -t one", status=1)
        (self.work / "echo.old").rename(self.work / "first try")
        self.dlab("reset echo --from 'first try'")
        self.assertEqual((self.echo()["earned"], self.echo()["safety_violation"]), (20, False))
        self.assertNotEqual(self.dlab("hint echo one"), first_hint)
        self.node.write_text(ALWAYS_WRONG)
        self.dlab("test echo -t one", status=1)
        self.assertEqual(self.echo()["earned"], 0)

    def test_a_reset_by_an_earlier_release_keeps_its_points(self):
        self.finish()
        self.sql(PROGRESS, "DROP TABLE kept")
        self.sql(PROGRESS, "INSERT INTO restarts SELECT lab, test, attempts, passes FROM tests")
        self.node.write_text(self.starter)
        self.dlab("test echo -t one", status=1)
        self.assertEqual(self.echo()["earned"], 100)
        self.dlab("solution echo")

    def test_a_shell_stays_in_the_labs_folder_or_its_subfolder(self):
        self.dlab("new rust --lang rust --main-path")
        for source in self.node, self.work / "rust/echo/src/main.rs":
            starter = source.read_text()
            source.write_text("mine")
            shown = run("sh", "-c", f'"$0" reset echo >&2 && cat {source.name}', DLAB, cwd=source.parent)
            self.assertEqual(shown.stdout, starter)

    def test_undo_restores_hidden_files_and_links(self):
        (self.work / "echo/.notes").write_text("mine")
        (self.work / "echo/link").symlink_to("nowhere")
        self.dlab("reset echo")
        self.assertEqual(os.listdir(self.work / "echo"), ["echo.py"])
        self.dlab("reset echo --from no-such-folder", status=2)
        self.dlab("reset echo --from ../echo.old", cwd="echo")
        self.assertEqual(sorted(os.listdir(self.work / "echo")), [".notes", "echo.py", "link"])

    def test_a_killed_reset_can_be_run_again(self):
        names = {f"note{i}" for i in range(3000)}
        for name in names:
            (self.work / "echo" / name).touch()
        with subprocess.Popen([DLAB, "reset", "echo"], cwd=self.work, stdout=subprocess.DEVNULL) as reset:
            while not (self.work / "echo.old/note0").exists() and reset.poll() is None:
                pass
            reset.kill()
        self.dlab("reset echo")
        self.assertEqual(set(os.listdir(self.work / "echo.old")), names | {"echo.py"})
        self.assertEqual(os.listdir(self.work / "echo"), ["echo.py"])

    def test_commands_that_change_the_workspace_can_run_concurrently(self):
        labs, added = list(self.entries())[:6], sorted(set(self.labs()) - set(self.entries()))[:6]
        for lab in labs:
            (self.work / lab / "notes").write_text(lab)
        commands = [f"reset {lab}" for lab in labs * 2] + [f"next {lab}" for lab in added] + ["next --challenge"]
        with ThreadPoolExecutor(len(commands)) as pool:
            list(pool.map(self.dlab, commands))
        for lab in labs:
            self.assertEqual((self.work / f"{lab}.old/notes").read_text(), lab)
            self.assertEqual([path.name for path in (self.work / lab).glob("*.py")], [f"{lab}.py"])
        self.assertLessEqual(set(added), set(self.entries()))
        self.assertTrue(json.loads((self.work / "dlab.json").read_text())["challenge"])


class DamagedProgress(Practice):
    def setUp(self):
        super().setUp()
        self.node.write_text(RIGHT)
        self.dlab("test echo -t one")
        self.file, self.backup = self.work / PROGRESS, self.work / f"{PROGRESS}.backup"

    def test_any_command_restores_the_backup(self):
        good = self.file.read_bytes()
        for command, damaged in {"list": b"", "next": b"text" * 99, "hint echo one": good[:5000],
                                 "test echo -t one": good[:4096] + bytes(len(good) - 4096)}.items():
            with self.subTest(command):
                self.file.write_bytes(damaged)
                self.assertIn("restored from its backup", self.says(command))
                self.assertEqual(self.echo()["earned"], 20)
                self.assertIn(damaged, [path.read_bytes() for path in self.work.glob(f"{PROGRESS}.damaged*")])
        self.assertEqual(len(list(self.work.glob(f"{PROGRESS}.damaged*"))), 4)

    def test_a_missing_file_starts_over(self):
        self.file.unlink()
        self.assertEqual(self.echo()["earned"], 0)
        self.dlab("test echo -t three-nodes")
        self.file.write_bytes(b"")
        self.dlab("list")
        self.assertEqual(self.echo()["earned"], 10)
        self.file.with_suffix(".db.old").replace(self.file)
        self.assertEqual(self.echo()["earned"], 20)

    def test_a_lost_or_damaged_backup_is_replaced(self):
        self.backup.unlink()
        self.dlab("list")
        shutil.copy(self.backup, self.file)
        self.assertEqual(self.echo()["earned"], 20)
        for path in self.file, self.backup:
            path.write_text("text")
        self.assertIn("starting a new progress file", self.says("list"))

    def test_clean_all_asks_and_then_removes_the_backup_too(self):
        self.assertIn("add --yes", self.says("clean --all"))
        self.assertEqual(self.echo()["earned"], 20)
        self.dlab("clean --all --yes")
        self.assertEqual(list(self.work.glob(f"{PROGRESS}*")), [])


main()
