"""What all commands share: how arguments are read, and what happens to their files."""
import fcntl
import json
import os
import re
import shutil
import signal
import sqlite3
import subprocess

from harness import DLAB, ROOT, Case, main, run
from waiting import eventually

ECHO = f"python3 {ROOT}/solutions/echo/python/echo.py"
COUNTER = """#!/usr/bin/env python3
import json, sys
for count, line in enumerate(sys.stdin):
    m = json.loads(line)
    body = {"type": m["body"]["type"] + "_ok", "in_reply_to": m["body"]["msg_id"], "id": f"{m['dest']}-{count}"}
    print(json.dumps({"src": m["dest"], "dest": m["src"], "body": body}), flush=True)
"""
KILLED_WRITER = """
import os, sqlite3, sys
db = sqlite3.connect(sys.argv[1])
db.executescript("PRAGMA cache_size = 1; BEGIN; UPDATE meta SET value = hex(randomblob(20000))")
os._exit(0)
"""


class WithoutWorkspace(Case):
    def test_run_uses_the_reference(self):
        for fabric in ("sim", "proc"):
            said = self.says(f"run echo -f {fabric} -n 1", typed="n1 echo echo=hi\n")
            self.assertIn("the nodes run the reference solution of echo", said)
            self.assertIn("echo_ok", said)
        self.assertIn("did you mean echo?", self.says("run eco", status=2))

    def test_version(self):
        self.assertEqual(self.dlab("version"), self.dlab("--version"))

    def test_bash_completes_lab_slash_test(self):
        for command, offered in ("test", "echo/three-nodes"), ("reset", ""):
            script = f"COMP_WORDS=(dlab {command} echo/thr); COMP_CWORD=2; _dlab; echo ${{COMPREPLY[*]}}"
            self.assertEqual(run("bash", typed=self.dlab("completion bash") + script).strip(), offered)

    def test_short_flags_combine(self):
        self.assertIn("one", self.says(f"test echo -xvt one -j1 -- {ECHO}"))
        self.assertIn("no option -qx", self.says("test echo -qx", status=2))

    def test_an_option_is_no_file_name(self):
        self.assertIn("--json needs a value", self.says(f"test echo/one --json --brief -- {ECHO}", status=2))
        self.assertIn("--output needs a value", self.says("export -o --as json", status=2))
        self.assertFalse((self.work / "--brief").exists())
        self.assertIn("--box", self.says("guide --search --box"))

    def test_two_reports_need_two_places(self):
        self.assertIn("cannot both write to stdout", self.says("test echo --json - --junit -", status=2))
        self.assertIn("cannot both write to r", self.says("test echo --html=r --json r", status=2))

    def test_times_take_units(self):
        self.dlab("run echo -f sim -n 1 --latency 0.002s", typed="n1 echo echo=a\ngo 2s\nn1 echo echo=b\n")
        early = self.dlab("replay --raw --to 1.5")
        self.assertNotEqual(early, self.dlab("replay --raw"))
        for time_given in ("--to 1500ms", "--to=1.5s", "--to 0.025m"):
            self.assertEqual(early, self.dlab(f"replay --raw {time_given}"))
        self.assertIn("after 120 s", self.says("warp --limit 2m -- sleep 1000", status=1))
        self.assertIn('not "2kg"', self.says("replay --to 2kg", status=2))

    def test_an_option_without_effect_gives_a_warning(self):
        self.dlab("run echo -f sim -n 1", typed="n1 echo echo=a\n")
        self.assertIn("--rows has no effect without --around or --evidence", self.says("replay --rows 3"))
        self.assertIn("--nodes has no effect with --from", self.says("run --from free -n 5"))
        self.assertNotIn("warning", self.says("replay --rows 3 --around 1"))

    def test_each_interactive_run_keeps_its_file(self):
        for _ in range(4):
            self.dlab("run echo -f sim -n 1")
        self.assertEqual(len(list(self.work.glob(".dlab/runs/*.db"))), 4)

    def test_all_asks_every_node(self):
        log = self.dlab("run echo -f sim", typed="all echo echo=hi\n")
        self.assertEqual(len(re.findall(r"c\d+ +> n\d +echo ", log)), 3, log)
        self.assertGreaterEqual(log.count("echo_ok"), 2, log)

    def test_most_limits_the_player(self):
        self.dlab("run echo -f sim -n 1", typed="".join(f"n1 echo echo=mark{i}\n" for i in range(40)))
        for form in ("html", "player"):
            self.assertIn("10 events written", self.says(f"export --as {form} --most 10 -o p.html"))
            self.assertIn(len(set(re.findall(r"mark\d+", (self.work / "p.html").read_text()))), range(1, 11))

    def test_a_reader_that_leaves_is_no_failed_test(self):
        for report, status in ("", 141), ("--json r.json", 0):
            reader, writer = os.pipe()
            os.close(reader)
            command = f"{DLAB} test echo -t one -t three-nodes -j 1 {report} -- {ECHO}".split()
            self.assertEqual(subprocess.run(command, cwd=self.work, stdout=writer).returncode, status)
            os.close(writer)
        self.assertNotIn('"passed": false', (self.work / "r.json").read_text())

    def test_integers_with_a_radix(self):
        for written, read, status in ("0x10", 16, 0), ("-2r101", -5, 0), ("0x10", 10, 1):
            events = [("invoke", "write", written), ("ok", "write", written),
                      ("invoke", "read", "nil"), ("ok", "read", read)]
            history = "".join(f"{{:process 0, :type :{kind}, :f :{f}, :value {value}}}\n" for kind, f, value in events)
            self.dlab("check - -c linearizable", typed=history, status=status)

    def test_maelstrom_kills_and_pauses(self):
        (self.work / "node").write_text(COUNTER)
        (self.work / "node").chmod(0o755)
        command = "maelstrom test -w unique-ids --bin node --node-count 2 --time-limit 40 --nemesis-interval 2"
        self.dlab(f"{command} --nemesis pause")
        self.assertIn('"pause"', self.dlab("export --as json"))
        self.dlab(f"{command} --nemesis partition,kill", status=1)

    def test_warp_finds_a_deadlock_whatever_stdin_is(self):
        deadlock = "import sys, threading; print(sys.stdin.readline()); threading.Event().wait()"
        for typed in ("", "first\n" + "unread\n" * 5000):
            said = self.dlab("warp", "--", "python3", "-c", deadlock, typed=typed, status=1, timeout=120)
            self.assertIn("deadlock with seed", said)

    def test_warp_waits_for_input_and_its_end(self):
        with subprocess.Popen([DLAB, "warp", "--", "cat"], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                              text=True) as warp:
            for line in "one\n", "two\n", "three\n":  # once cat has copied a line, it has no input
                print(line, end="", file=warp.stdin, flush=True)
                self.assertEqual(warp.stdout.readline(), line)
            self.assertEqual((warp.communicate()[0], warp.returncode), ("", 0))

    def test_a_failed_new_can_be_repeated(self):
        (self.work / "w").mkdir()
        (self.work / "w/.gitignore").write_text("mine\n")
        self.dlab("new w --main-path", prefix=["sh", "-c", 'ulimit -f 4; exec "$@"', "sh"], status=3)
        self.assertEqual(os.listdir(self.work / "w"), [".gitignore"])
        self.dlab("new w --main-path")
        self.assertEqual((self.work / "w/.gitignore").read_text(), "mine\n")
        self.assertTrue((self.work / "w/echo/echo.py").exists())


class InWorkspace(Case):
    def setUp(self):
        super().setUp()
        self.dlab("new w --main-path")
        self.work = self.folder / "w"

    def ran(self, words, **options):
        report = json.loads(self.dlab(f"test --json - --no-shrink {words}", status=1, **options))
        return report["lab"], [test["id"] for test in report["tests"]]

    def test_lab_slash_test(self):
        for words in ("echo/one", "-t echo/one", "echo/ --test=echo/one"):
            self.assertEqual(self.ran(words), ("echo", ["one"]))
        self.assertIn("echo / one", self.says("hint echo/one"))
        self.assertEqual(self.dlab("guide raft/log"), self.dlab("guide raft log"))
        self.assertEqual(self.dlab("solution raft/log --anyway"), self.dlab("solution raft log --anyway"))
        self.assertIn("use `dlab reset echo`", self.says("reset echo/one", status=2))

    def test_the_folder_names_the_lab(self):
        self.assertEqual(self.ran("one", cwd="echo"), ("echo", ["one"]))
        self.assertEqual(self.ran("-t one -- python3 echo.py", cwd="echo"), ("echo", ["one"]))
        self.assertEqual(self.dlab("replay one --raw", cwd="echo"), self.dlab("replay echo/one --raw"))
        self.assertIn("raft / ", self.says("hint", cwd="raft"))
        self.assertIn("solution raft", self.says("solution", cwd="raft", status=1))
        self.assertIn("echo_ok", self.says("run -f sim", cwd="echo", typed="n1 echo echo=hi\n"))

    def test_runs_follow_the_workspace(self):
        self.dlab("test echo -t three-nodes -- python3 echo.py", cwd="echo", status=1)
        self.dlab("test echo/one", status=1)
        shutil.copytree(self.work, self.folder / "copy")
        shutil.copy(ROOT / "solutions/echo/python/echo.py", self.folder / "copy/echo/echo.py")
        self.dlab("replay echo/one --again", cwd="../copy", status=1)
        self.work = self.work.rename(self.folder / "moved")
        self.dlab("replay echo/three-nodes --again")
        self.dlab("replay echo/one --again")
        earlier = sqlite3.connect(self.work / ".dlab/runs/echo.one.sim.1.db")  # as release 0.4.0 wrote it
        self.assertEqual(earlier.execute("DELETE FROM meta WHERE key = 'subfolder'").rowcount, 1)
        earlier.commit()
        earlier.close()
        self.dlab("replay echo/one --again")

    def test_builds_take_turns(self):
        settings = json.loads((self.work / "dlab.json").read_text())
        build = "mkdir building || exit; until [ -e go ]; do sleep 0.02; done; rmdir building"
        settings["labs"]["echo"]["build"] = ["sh", "-c", build]
        (self.work / "dlab.json").write_text(json.dumps(settings))
        options = {"cwd": self.work, "stdin": subprocess.DEVNULL, "stdout": subprocess.DEVNULL, "text": True}
        with subprocess.Popen([DLAB, "run", "echo", "-f", "sim"], **options) as first:
            eventually((self.work / "building").exists)
            with subprocess.Popen([DLAB, "test", "echo/one"], stderr=subprocess.PIPE, **options) as second:
                said = second.stderr.readline()
                (self.work / "go").touch()
                self.assertIn("Waiting for another", said)
                self.assertEqual(second.stderr.read(), "")
        self.assertEqual(first.returncode, 0)

    def test_interrupted_runs_are_removed(self):
        runs = self.work / ".dlab/runs"
        with subprocess.Popen([DLAB, "run", "echo", "-f", "sim"], cwd=self.work, stdin=subprocess.PIPE,
                              stdout=subprocess.PIPE) as running:
            running.stdout.readline()
            self.dlab("test echo/one", status=1)
            self.assertTrue(list(runs.glob("*.part*.db")))
            running.send_signal(signal.SIGKILL)
        with open(runs / f"echo.one.sim.2.part{running.pid}.db", "w") as of_a_container:
            fcntl.flock(of_a_container, fcntl.LOCK_SH)
            eventually(lambda: self.dlab("replay echo/one", status=None) and not list(runs.glob("free.*")))
            self.assertTrue(os.path.exists(of_a_container.name))

    def test_a_run_replaces_one_whose_diagnosis_was_killed(self):
        self.dlab("test echo/one", status=1)
        path = self.work / ".dlab/runs/echo.one.sim.1.db"
        subprocess.run(["python3", "-c", KILLED_WRITER, path], check=True)
        self.assertTrue(os.path.exists(f"{path}-journal"))
        self.dlab("test echo/one --diagnose never", status=1)
        self.dlab(f"replay {path} --steps")


main()
