"""The base class of tests that type a learner's commands in a temporary folder."""
import contextlib
import json
import os
import re
import shutil
import sqlite3

from harness import ROOT, Case

ENV = {**os.environ, "DLAB_HOME": str(ROOT), "DLAB_NO_SHRINK": "1", "PAGER": ""}


class LearnerTest(Case):
    env = ENV

    def setUp(self):
        super().setUp()
        self.top = self.folder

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
