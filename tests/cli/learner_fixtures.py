"""The base class of tests that type a learner's commands in a temporary folder."""
import contextlib
import json
import os
import re
import shlex
import shutil
import sqlite3
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from class_fixtures import DLAB, ROOT

# Nodes get this interpreter itself. A wrapper script in PATH would slow every start.
ENV = {**os.environ, "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}", "DLAB_HOME": str(ROOT),
       "DLAB_NO_SHRINK": "1", "PAGER": "", "PYTHONDONTWRITEBYTECODE": "1"}


class LearnerTest(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.top = self.work = Path(scratch.name)

    def dlab(self, words, status=0, typed="", prefix=()):
        done = subprocess.run([*prefix, DLAB, *shlex.split(words)], cwd=self.work, env=ENV, input=typed,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, encoding="utf-8", timeout=600)
        self.assertEqual(done.returncode, status, done.stdout)
        return done.stdout

    def says(self, words, status=0, **more):
        """The output without its line breaks."""
        return " ".join(self.dlab(words, status, **more).split())

    def unpack(self, name):
        shutil.unpack_archive(ROOT / f"tests/compat/releases/{name}.tar.xz", self.top)

    def labs(self):
        return {lab["id"]: lab for lab in json.loads(self.dlab("list --json"))["labs"]}

    def current_lab(self):
        return re.search(r'Now: test "\S+" of (\S+):', self.says("next"))[1]

    def sql(self, path, statement, *rows):
        with contextlib.closing(sqlite3.connect(self.work / path)) as db, db:
            return (db.executemany(statement, rows) if rows else db.execute(statement)).fetchall()


class WorkspaceTest(LearnerTest):
    def setUp(self):
        super().setUp()
        self.dlab("new . --main-path")

    def entries(self):
        return json.loads((self.work / "dlab.json").read_text())["labs"]

    def set_entry(self, lab, entry):
        settings = json.loads((self.work / "dlab.json").read_text())
        settings["labs"].pop(lab, None)
        settings["labs"].update({lab: entry} if entry else {})
        (self.work / "dlab.json").write_text(json.dumps(settings))
