#!/usr/bin/env python3
"""Every run file that dlab has written opens with every command, however its run or its diagnosis ended."""
import contextlib
import os
import random
import shutil
import signal
import sqlite3
import struct
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor

from harness import DLAB, ROOT, SOAK, Case, main, run
from waiting import eventually

LOADS = ("load on", "load on examples", "load 4", "load 100/s", "load 2000/s clients 8",
         "load 16 reads 90% hot 50%", "send n1 read key=1")
FAULTS = ("", "crash n1", "isolate n2", "pause n1", "loss 30%", "crash all")
ENDINGS = ("end of input", "quit", signal.SIGINT, signal.SIGTERM, signal.SIGHUP, signal.SIGKILL)
FORMATS = "json shiviz mermaid svg plot html player otlp edn".split()
# Each command with the exit statuses that it may have for a readable run. Status 3 means that it could not read it.
READERS = {
    "replay {}": 0, "replay {} --story": (0, 2), "replay {} --json": 0, "replay {} --steps": (0, 2),
    "replay {} --again": (0, 1, 2), "shrink {}": (0, 1), "debug {} --node n1 --at 1 -- /no/such/node": (2, 3),
    "run --from {} --at 0.01 --store {}.fork.db": (0, 2),
    **{f"open {{}} --still - --view {view}": 0 for view in ("cluster", "timeline", "operations")},
    **{f"export {{}} --as {name}": 0 for name in FORMATS},
}
# Dies in the middle of a transaction that has already changed the file, as a killed diagnosis does.
DIES_WHILE_WRITING = """
import os, sqlite3, sys
db = sqlite3.connect(sys.argv[1], isolation_level=None)
db.executescript("PRAGMA cache_size=1; BEGIN; UPDATE meta SET value = zeroblob(200000); DELETE FROM events")
os._exit(0)
"""


class RunFiles(Case):
    def setUp(self):
        super().setUp()
        self.env = {"TMPDIR": str(self.folder)}
        run("cc", "-I", ROOT / "core/sdk/c", "-o", self.work / "node", ROOT / "solutions/quorum/c/quorum.c")

    def opens_everywhere(self, name):
        for command, status in READERS.items():
            said = self.says(command.replace("{}", name), status=status)
            self.assertNotRegex(said, "damaged|cannot read|not a dlab run", command)

    def start(self, name, fabric):
        live = subprocess.Popen([DLAB, "run", "quorum", "-f", fabric, "--store", name, "--", "./node"], cwd=self.work,
                                env={**os.environ, **self.env}, text=True, stdin=subprocess.PIPE,
                                stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.addCleanup(live.stdin.close)
        self.addCleanup(live.wait)
        self.addCleanup(live.kill)
        return live

    def has_call(self, name):
        with contextlib.suppress(sqlite3.Error):
            with contextlib.closing(sqlite3.connect(f"file:{self.work / name}?mode=ro", uri=True)) as db:
                return db.execute("SELECT 1 FROM readable WHERE kind = 'call' AND type != 'init'").fetchone()

    def end_at_random(self, seed):
        draw, name = random.Random(seed), f"{seed}.db"
        load, ending = LOADS[seed % len(LOADS)], ENDINGS[seed % len(ENDINGS)]
        fabric = "proc" if seed % 4 == 3 else "sim"
        commands = ["n1 write key=1 value=1", load, draw.choice(FAULTS), f"go {draw.choice([1, 10, 50, 70, 130])}ms"]
        try:
            live = self.start(name, fabric)
            print(*commands, *["quit"] * (ending == "quit"), sep="\n", file=live.stdin, flush=True)
            if ending in ENDINGS[2:]:
                eventually(lambda: self.has_call(name), "a request in the file")
                live.send_signal(ending)
            else:
                live.stdin.close()
            live.wait()
            self.opens_everywhere(name)
        except AssertionError as error:
            raise AssertionError(f"seed {seed}: {commands} on {fabric}, ended by {ending!r}") from error

    def test_live_runs_that_end_at_random_moments(self):
        with ThreadPoolExecutor(2) as pool:
            list(pool.map(self.end_at_random, range(420 if SOAK else 21)))

    def test_a_request_whose_call_is_missing_from_an_older_file(self):
        self.dlab("run quorum -f sim --store old.db -- ./node", typed="load 100/s\ngo 100ms\n")
        history = self.dlab("export old.db --as edn")
        with contextlib.closing(sqlite3.connect(self.work / "old.db")) as db, db:
            db.executescript("CREATE TEMP TABLE last AS SELECT * FROM ops ORDER BY n DESC LIMIT 1;"
                             "UPDATE last SET n = n + 1, status = 0, return_seq = 0, "
                             "call_seq = (SELECT max(seq) + 1 FROM events); INSERT INTO ops SELECT * FROM last")
        self.opens_everywhere("old.db")
        self.assertEqual(self.dlab("export old.db --as edn"), history)

    def test_a_killed_diagnosis_leaves_a_readable_run(self):
        self.dlab("run quorum -f sim --store run.db -- ./node", typed="load 100/s\ngo 1s\n")
        events = self.dlab("replay run.db --json")
        run(sys.executable, "-c", DIES_WHILE_WRITING, self.work / "run.db")
        self.assertTrue((self.work / "run.db-journal").exists())
        self.assertEqual(self.dlab("replay run.db --json"), events)

    def test_a_killed_run_can_be_moved_once_it_has_been_opened(self):
        live = self.start("killed.db", "sim")
        print("n1 write key=1 value=77", file=live.stdin, flush=True)
        eventually(lambda: self.has_call("killed.db"), "a request in the file")
        live.kill()
        live.wait()
        shutil.copy(self.work / "killed.db", self.work / "early.db")
        self.assertIn("early.db-wal", self.says("replay early.db"))
        events = self.dlab("replay killed.db --raw")
        (self.work / "killed.db").rename(self.work / "moved.db")
        self.assertEqual(self.dlab("replay moved.db --raw"), events)

    def test_a_repeated_run_goes_to_the_end_and_does_not_replace_its_source(self):
        self.dlab("run quorum -f sim --store a.db -- ./node", typed="load 10/s\ngo 1s\n")
        self.dlab("run --from a.db --store b.db -- ./node")
        self.dlab("run --from a.db --at 0.5 --store ./a.db -- ./node", status=2)
        self.assertEqual(*(self.dlab(f"export {name} --as edn").count(":invoke") for name in ("a.db", "b.db")))

    def test_a_strangers_journal_deletes_nothing(self):
        self.dlab("run quorum -f sim --store run.db -- ./node", typed="load 100/s\ngo 1s\n")
        run(sys.executable, "-c", DIES_WHILE_WRITING, self.work / "run.db")
        (self.work / "mine").write_text("mine")
        name = bytes(self.work / "mine")  # as a super-journal; see https://www.sqlite.org/fileformat.html
        with open(self.work / "run.db-journal", "ab") as journal:
            journal.write(bytes(4) + name + struct.pack(">IIQ", len(name), sum(name), 0xd9d505f920a163d7))
        self.dlab("replay run.db", status=3)
        self.assertTrue((self.work / "mine").exists())

    def test_a_run_that_is_being_written_is_not_replaced(self):
        live = self.start("live.db", "sim")
        print("n1 write key=1 value=77", file=live.stdin, flush=True)
        eventually(lambda: self.has_call("live.db"), "a request in the file")
        for command in "run quorum -f sim --store live.db -- ./node", "demo cap --record live.db":
            self.assertIn("still being written", self.says(command, status=2))
        live.stdin.close()
        self.assertEqual(live.wait(), 0)
        self.assertIn("77", self.dlab("replay live.db"))
        self.dlab("run quorum -f sim --store live.db -- ./node")


if __name__ == "__main__":
    main()
