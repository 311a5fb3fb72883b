#!/usr/bin/env python3
"""`dlab run --twin` and demos with a twin: what differs, the step at which the two part, and both on one screen."""
import contextlib
import re
import shutil
import sqlite3
import sys

from harness import DLAB, ROOT, Case, main
from tmux_terminal import Terminal

# Unique IDs from the node's name and a counter, which is saved unless the setting `saves` is off.
NODE = '''import dlab
node = dlab.Node()
def generate(msg):
    node.count = (node.load("count") or node.count) + 1
    if node.config.get("saves", True):
        node.save("count", node.count)
    node.reply(msg, {"type": "generate_ok", "id": f"{node.node_id}-{node.count}"})
node.count = 0
node.on("generate", generate)
node.run()
'''
PLAIN_ECHO = '''import json, sys
for msg in map(json.loads, sys.stdin):
    body = msg["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if "echo" in body:
        reply["echo"] = body["echo"].upper()
    print(json.dumps({"src": msg["dest"], "dest": msg["src"], "body": reply}), flush=True)
'''
RESTART = "n1 generate\ncrash n1\ngo 5\nstart n1\nn1 generate\n"
RUN = "run unique-ids --store run.db --twin {} -- python3 node.py"
PARTING = (r'At 0\.005 s, n1 got `generate` from a client\. as it is replied `generate_ok id="n1-2"`\. '
           r'the twin replied `generate_ok id="n1-1"`\.')
DEMO = """scenario: 1
lab: unique-ids
command: python3 node.py
set: saves=off
twin: saves=on
caption: n1 restarts between two requests.
n1 generate
crash n1
start n1
n1 generate
expect reply n1-1
caption: The ID repeats.
expect reply n1-1
caption: Not in the twin.
sides: forgets | saves
expect twin reply {expected}
n2 generate
caption: n2 has answered too.
sides: off
expect reply n2-1
"""


class Twin(Case):
    def setUp(self):
        super().setUp()
        for folder, text in (".", NODE), ("copy", NODE.replace('"saves", True', '"saves", False')):
            (self.folder / folder).mkdir(exist_ok=True)
            (self.folder / folder / "node.py").write_text(text)
            shutil.copy(ROOT / "core/sdk/python/dlab.py", self.folder / folder)

    def write_demo(self, expected="n1-2"):
        (self.folder / "d.scenario").write_text(DEMO.format(expected=expected))

    def test_a_file_with_the_name_of_the_twins_run_is_kept(self):
        mine = self.work / "my.db-twin"
        mine.write_text("notes")
        said = self.dlab("run", "echo", "--twin", "reference", "--store", "my.db", "--", sys.executable,
                         ROOT / "solutions/echo/python/echo.py", typed="go 1\n", status=3)
        self.assertIn("would replace my.db-twin", said)
        self.assertEqual(mine.read_text(), "notes")

    def test_the_transcript_reports_replies_verdicts_and_the_step(self):
        for twin in "saves=off", "copy", "'python3 copy/node.py'":
            with self.subTest(twin):
                said = self.says(RUN.format(twin), typed=RESTART)
                self.assertEqual(said.count("The replies to"), 1)
                self.assertIn('differ: as it is generate_ok id="n1-2" the twin generate_ok id="n1-1"', said)
                self.assertRegex(said, "The verdicts differ: as it is no rule broken the twin Rule broken .*uniqueness")
                self.assertRegex(said, PARTING)

    def test_one_file_has_both_runs_but_not_the_twins_command(self):
        (self.folder / "tmp").mkdir()
        self.dlab(RUN.format("copy"), typed=RESTART, env={"TMPDIR": str(self.folder / "tmp")})
        self.assertEqual([path.name for path in self.folder.glob("run.db*")], ["run.db"])
        self.assertEqual(list((self.folder / "tmp").iterdir()), [])
        self.assertNotIn("interrupted", self.dlab("open run.db-twin --still -"))
        self.assertEqual(self.dlab("replay run.db-twin --raw").count('"n1-1"'), 2)
        self.assertNotIn(str(self.folder / "copy").encode(), (self.folder / "run.db").read_bytes())
        screen = self.says("open run.db --size 120x35 --keys = --still -")
        self.assertRegex(screen, r'(?s)Here the two part: n1 got `generate`.*the twin: the code in copy.*id="n1-1"')

    def test_a_damaged_twin_leaves_the_run_readable(self):
        self.dlab(RUN.format("copy"), typed=RESTART)
        with contextlib.closing(sqlite3.connect(self.folder / "run.db")) as db, db:
            db.execute("UPDATE twin SET file = substr(file, 1, 5000)")
        self.assertNotIn("the twin", self.dlab("open run.db --still -"))
        self.dlab("replay run.db-twin", status=(2, 3))

    def test_a_role_is_looked_up_once(self):
        self.dlab("run raft --seed 2 --twin pre_vote=on --store run.db", typed="go 1s\ncrash leader\n")
        first, twin = (re.findall(r"> kill n\d", self.dlab(f"replay {run} --raw")) for run in ("run.db", "run.db-twin"))
        self.assertEqual((len(first), first), (1, twin))

    def test_different_designs_have_no_step(self):
        node = ROOT / "tests/right/broadcast/neighbours.py"
        said = self.says(f"run broadcast --twin reference -- python3 {node}",
                         typed="n1 broadcast message=1\ngo 500\nn2 read\n")
        self.assertIn("different designs", said)
        self.assertNotIn("differ:", said)

    def test_a_saved_scenario_keeps_the_twin(self):
        self.dlab(RUN.format("saves=off"), typed=RESTART + "save prompt.scenario\n")
        with contextlib.closing(Terminal(str(self.folder / "tmux"))) as terminal:
            terminal.start(self.folder, [DLAB, *"run unique-ids --twin saves=off --watch -- python3 node.py".split()])
            terminal.wait("the twin")
            terminal.press(":n1 generate\r", ":save screen.scenario\r")
            terminal.wait("saved the scenario")
        for name in "prompt.scenario", "screen.scenario":
            self.assertIn("\ntwin: saves=off\n", (self.folder / name).read_text())
        self.dlab("demo prompt.scenario --record again.db")
        self.assertEqual(self.dlab("replay again.db-twin --raw").count('"n1-1"'), 2)
        self.dlab("test --scenario prompt.scenario -- python3 node.py")

    def test_a_stored_run_can_get_a_twin(self):
        self.dlab("run unique-ids -f sim --store first.db -- python3 node.py", typed=RESTART + "go 1\n")
        self.assertRegex(self.says("run --from first.db --twin saves=off -- python3 node.py"), PARTING)

    def test_mistakes(self):
        for words, status, error in [
            ("raft --twin prevote=on", 2, 'no setting "prevote"'),
            ("raft -f proc --twin pre_vote=on", 2, "--fabric sim"),
            ("raft --serve --twin pre_vote=on", 2, "cannot be served"),
            ("raft --data data --twin pre_vote=on", 2, "cannot share"),
            ("raft --twin no-such-program", 2, "no-such-program"),
            *((f"echo --twin {word}", 2, "is not a setting") for word in ("../nothere", "node.py", "''")),
            ("--twin reference -- python3 node.py", 2, "name a lab"),
            ("echo --twin false", 1, "The twin has stopped: n1 exited"),
        ]:
            with self.subTest(words):
                self.assertIn(error, self.says(f"run {words}", status=status))

    def test_the_dashboard_shares_commands_and_undo(self):
        with contextlib.closing(Terminal(self.folder / "tmux")) as terminal:
            terminal.start(self.folder, [DLAB, "run", "unique-ids", "--watch", "--twin", "saves=off", "--",
                                         sys.executable, "node.py"], 80, 24)
            terminal.wait("(?s)as it is.*the twin: saves=off.*Virtual time is paused")
            terminal.press("=")
            terminal.wait("have not parted")
            terminal.press(":n1 generate\r", ":crash n1\r", ":start n1\r", ":n1 generate\r")
            terminal.wait(r'(?s)(?=.*[✗x] uniqueness)(?=.*id="n1-2").*id="n1-1"')
            terminal.press("u")
            terminal.wait(lambda screen: screen.has("Undone") and screen.text.count("no rule broken") == 2)
            terminal.press(":n1 generate\r")
            terminal.wait("[✗x] uniqueness")
            terminal.press("=")
            terminal.wait("Here the two part: n1 got `generate`")
            terminal.press("|")
            terminal.wait(lambda screen: screen.has("the twin: saves=off") and not screen.has("as it is"))
            terminal.press(":quit!\r")
            terminal.wait("status=0")
        runs = list(self.folder.glob(".dlab/runs/free.*"))
        self.assertEqual({run.suffix for run in runs}, {".db"})
        for run in runs:
            self.assertIn("generate_ok", self.dlab(f"replay {run}-twin"))

    def test_the_dashboard_fails_if_the_twin_does_not_start(self):
        with contextlib.closing(Terminal(self.folder / "tmux")) as terminal:
            terminal.start(self.folder, [DLAB, "run", "echo", "--watch", "--twin", "false"], 80, 24)
            terminal.wait("The twin has stopped")
            terminal.press(":quit!\r")
            terminal.wait("status=1")

    def test_a_crash_in_the_twin_is_reported(self):
        (self.folder / "copy/node.py").write_text(NODE.replace("(msg):", "(msg):\n    exit(3)"))
        said = self.says(RUN.format("copy"), typed="n1 generate\n")
        self.assertRegex(said, r"In the twin, n1 exited.* 3 at 0\.000 s")

    def test_a_node_without_an_sdk_does_not_part_by_its_pace(self):
        (self.folder / "plain.py").write_text(PLAIN_ECHO)
        run = "run echo --twin reference -- python3 plain.py"
        self.assertIn("have not parted", self.says(run, typed="n1 echo echo=HI\n"))
        self.assertIn('n1 got `echo echo="hi"`', self.says(run, typed="n1 echo echo=HI\nn1 echo echo=hi\n"))

    def test_a_leader_that_has_stepped_down_does_not_name_itself(self):
        proposals = "".join(f"n{i} propose command=x\n" for i in (1, 2, 3))
        said = self.says("run raft --twin check_quorum=on", typed=f"go 1s\nisolate leader\ngo 1s\n{proposals}")
        self.assertIn("error code=11 leader=null", said)

    def test_a_step_reveals_the_twin_also_in_recordings(self):
        self.write_demo()
        self.dlab("demo d.scenario --check --record d.db")
        for source in "d.scenario", "d.db":
            shown = ["forgets" in self.dlab(f"demo {source} --record - --step {step}") for step in (2, 3, 4)]
            self.assertEqual(shown, [False, True, False])
            self.assertRegex(self.says(f"demo {source} --plain"), 'forgets: breaks uniqueness.* saves: no rule broken; '
                             'generate at n1: generate_ok id="n1-2"')
        self.dlab("demo d.db --record d.html")
        self.assertIn("forgets", (self.folder / "d.html").read_text())

    def test_conditions_on_the_twin_are_checked(self):
        self.write_demo(expected="n1-1")
        self.assertIn("`expect twin reply n1-1` does not hold", self.says("demo d.scenario --check", status=1))

    def test_without_its_twin_a_demo_keeps_all_commands(self):
        self.write_demo()
        for options in "--fabric proc", "-- python3 copy/node.py":
            said = self.says(f"demo d.scenario --plain {options}")
            self.assertIn("3 of 3: n2 has answered too", said)
            self.assertNotIn("Not in the twin", said)

    def test_an_edition_without_solutions_shows_both_sides_but_no_code(self):
        home, shop = self.folder / "home", "stages/08-real-world/case-studies/storefront"
        shutil.copytree(ROOT / "stages", home / "stages", ignore=shutil.ignore_patterns("solution"))
        shutil.copytree(ROOT / "core/sdk/python", home / "core/sdk/python")
        (home / "recordings").mkdir()
        self.dlab("demo exactly-once-wrong --record home/recordings/exactly-once-wrong.db")
        self.env = {"DLAB_HOME": str(home)}
        self.assertIn("n1 remembers their keys: no rule broken", self.says("demo exactly-once-wrong --plain"))
        self.assertIn("pay has idempotency keys", self.says("demo storefront --record -"))
        self.assertNotIn(b"solutions/", (home / "recordings/exactly-once-wrong.db").read_bytes())
        solution = "".join(path.read_text() for path in (ROOT / shop / "solution/python").glob("*.py"))
        for code in "ON CONFLICT DO NOTHING", "WHERE NOT announced", "SET announced":
            self.assertIn(code, solution)
            self.assertNotIn(code.encode(), (home / shop / "demo.db").read_bytes())
        self.assertIn("no reference solution", self.says("run echo --twin reference -- python3 node.py", status=2))

    def test_a_recording_has_no_trace_of_the_twins_command(self):
        recordings = []
        for name in "near", "much-further-away":
            (self.folder / name).mkdir()
            (self.folder / name / "python3").symlink_to(sys.executable)
            self.dlab(f"demo exactly-once-wrong --record {name}.db", env={"PATH": f"{self.folder / name}:/usr/bin"})
            recordings.append((self.folder / f"{name}.db").read_bytes())
        self.assertTrue(recordings[0] == recordings[1], "the two recordings differ")

    def test_ten_demos_have_a_twin(self):
        demos = [path for path in ROOT.glob("stages/**/*.scenario") if "\nsides: " in path.read_text()]
        self.assertGreaterEqual(len(demos), 10)


if __name__ == "__main__":
    main()
