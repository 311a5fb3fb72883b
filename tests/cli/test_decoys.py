#!/usr/bin/env python3
"""Every command that writes or deletes runs among a user's files with names like dlab's, and changes none of them."""
import contextlib
import os
import shutil
import sqlite3

from harness import ROOT, SOAK, main
from learner_fixtures import WorkspaceTest

DECOYS = """
    tmp/dlab-course/echo.py tmp/dlab-AbCd12/n1/data tmp/dlab-copied/n1/data tmp/dlab-doctor-AbCd12/a
    tmp/dlab-compare.AbCd12/a tmp/dlab-dry-run-AbCd12/a tmp/dlab-check-lab-AbCd12/a
    .dlab/runs/notes.db .dlab/runs/notes.db-journal .dlab/runs/other.db-wal .dlab/runs/my.part4194303.db
    .dlab/progress.db.damaged .dlab-new/a fresh/.dlab-new/a echo.old/echo.py echo.old2 starter/a
    out.part out.svg.part out.html.part diary-journal notes.txt sockets/helper.py script store/latest
    labs/mine/a mine/canvas.csv mine/notes.txt pages/index.html roster/students/ann/index.html desks/desk/a
    grades/desk.left.1/a grades/desk.left.notes grades/grades-format-notes.txt
    packages/students/mine.yml
    packages/gradescope/mine.zip packages/.package-AbCd12/a
""".split()
# No output option may replace these.
PROTECTED = ["sockets/helper.py", "link.txt", "script", "dlab.json", ".dlab/progress.db", "grades/grades.db",
             "kept/dlab.sqlite", "own.db"]
GRADE = "grade class --labs echo --seeds 1 --storms 1 -j 1"
OUTPUTS = {
    "export run.db --as json -o {}": "out",
    "open run.db --still {}": "out.txt",
    "check history.edn --model register --html {}": "out.html",
    "test echo -t one -j 1 --json {}": "out.json",
    "test echo -t one -j 1 --junit {}": "out.xml",
    "test echo -t one -j 1 --html {}": "out.html",
    "explore echo --json {}": None,
    "bench echo --plot {}": None,
    "maelstrom test -w echo --bin /bin/true --json {}": None,
    "demo cap --record {}": None,
    "run echo -f sim --store {}": "out.db",
}
# Each command with its exit status.
COMMANDS = [
    ("new fresh --main-path", 0), ("new mine", 2), ("new --add .", 0), ("next raft", 0), ("next --challenge", 0),
    ("next --guided", 0), ("hint echo one", 0), ("test echo -t one -j 1", 0), ("replay run.db", 0),
    ("run echo -f sim --store notes.txt", 2), ("run echo -f sim --store diary", 2), ("run echo -f sim --store mine", 2),
    ("run echo -f sim --data mine", (2, 3)), ("run echo -f sim --data tmp/dlab-kvdata", 0), ("warp -- true", 0),
    (f"maelstrom test -w echo --time-limit 1 --bin {shutil.which('python3')} -- echo/echo.py", (0, 3)),
    *[(f"{GRADE} --out {out}", 2) for out in ("mine", "pages", "roster", "desks")],
    ("grade --out grades", 0), ("grade --out grades --dry-run", 0), ("grade --out grades --remove ann --yes", 0),
    ("site pages --no-demos", (2, 3)), ("new-lab mine", 2), ("new-lab shop", 0), ("course init mine", (0, 2, 3)),
    ("course init course", 0), *[("course package course", 0)] * SOAK, ("course update course", 0),
    ("reset echo", 0), ("reset echo --from echo.old", 0), ("clean --dry-run", 0), ("clean", 0),
    ("clean --all --yes", 0),
]


class Decoys(WorkspaceTest):
    def setUp(self):
        super().setUp()
        (self.work / "tmp").mkdir()
        self.env = {**self.env, "TMPDIR": str(self.work / "tmp"), "DOCKER_HOST": f"unix://{self.work}/none"}
        shutil.copy(ROOT / "solutions/echo/python/echo.py", self.work / "echo")
        for student in "ann", "bob":
            shutil.copytree(self.work / "echo", self.work / "class" / student / "echo")
        (self.work / "history.edn").write_text("{:type :invoke :f :write :value 1 :process 0}\n"
                                               "{:type :ok :f :write :value 1 :process 0}\n")
        self.dlab("run echo -f sim --store run.db --data kept", typed="n1 echo echo=1\n")
        self.dlab("test echo -t one -j 1")
        self.dlab(f"{GRADE} --out grades")
        for name in DECOYS:
            (self.work / name).parent.mkdir(parents=True, exist_ok=True)
            (self.work / name).write_text("#!/bin/sh\n" if name == "script" else f"# my own {name}\n")
        (self.work / "link.txt").symlink_to("sockets/helper.py")
        (self.work / "tmp/dlab-copied/.dlab-scratch").symlink_to("dlab-AbCd34")
        for name in "own.db", ".dlab/runs/own.db":
            with contextlib.closing(sqlite3.connect(self.work / name)) as db:
                db.execute("CREATE TABLE mine(x)")

    def contents(self, names):
        return {name: (self.work / name).read_bytes() for name in names if os.path.isfile(self.work / name)}

    def check(self, command, status, names):
        before = self.contents(names)
        with self.subTest(command):
            said = self.dlab(command, status=None)
            after = self.contents(names)
            changed = [name for name in before if after.get(name) != before[name]]
            for name in changed:  # for the next row
                (self.work / name).parent.mkdir(parents=True, exist_ok=True)
                (self.work / name).write_bytes(before[name])
            self.assertEqual(changed, [])
            self.assertIn(said.returncode, status if isinstance(status, tuple) else (status,), said)

    def test_no_command_changes_a_decoy(self):
        decoys = DECOYS + ["own.db", ".dlab/runs/own.db"]
        for command, output in OUTPUTS.items():
            for name in PROTECTED + ([] if "--store" in command or "--record" in command else ["run.db"]):
                self.check(command.format(name), 2, [name])
            for _ in range(2 if output else 0):  # the second run replaces its own output
                self.check(command.format(output), 0, decoys)
        for command, status in COMMANDS:
            self.check(command, status, decoys + ["tmp/dlab-kvdata/dlab.sqlite"])


main()
