#!/usr/bin/env python3
"""Runs each command that a verdict, a replay, a shrink or an export prints, and checks its outcome."""
import contextlib
import html
import json
import re
import shlex
import shutil
import sqlite3
import sys

from harness import main

sys.dont_write_bytecode = True
from maelstrom_case import WORKLOADS, ShellCase, needs_virtual_time

VIEWS = ["", "--evidence", "--all", "--around 5", "--type init", "--from 0.1 --to 0.2", "--width 40", "--node c0",
         "--raw", "--json"]
# A field of a report, a line of a page, or a command in the middle of a sentence.
COMMAND = re.compile(r"^(?: {4}\S* +)?((?:cd .* && )?dlab [a-z]+ .*)$|`(dlab [^`]*)`", re.M)
FORGETS = '''
import json, os, sys
count = 0
for line in sys.stdin:
    message = json.loads(line)
    body, me = message["body"], message["dest"]
    if body.get("type") in ("init", "generate"):
        count += 1
        reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], "id": f"{me}-{count % 4}"}
        print(json.dumps({"src": me, "dest": message["src"], "body": reply}), flush=True)
    if "--lockstep" in sys.argv:
        print('{"dest":"dlab","body":{"type":"done"}}', flush=True)
'''
SCENARIO = "scenario: 1\nlab: unique-ids\nnodes: 2\nrate: 10\ncut n1 > nodes\ngo 1000\nheal\n"


def seen(report):
    return re.search(r"^ +seen +(.*)", report, re.M)[1]


def page_text(page):
    blocks = re.findall(r"<(?:pre|code)>([^<]*)</", page)
    return html.unescape("\n".join(blocks))


class Suggestions(ShellCase):
    def setUp(self):
        super().setUp()
        self.script("my node.py", FORGETS)
        self.done, self.kinds, self.cwd = set(), set(), self.work

    def follow(self, text, failure, cwd=None):
        """Runs the commands in the text, and those that they print. `failure` is what the verdict has seen."""
        for command in (match[1] or match[2] for match in COMMAND.finditer(text)):
            if command not in self.done:
                self.done.add(command)
                output = self.check(command, failure, cwd or self.cwd)
                found = seen(output) if command.startswith("dlab shrink ") else failure
                self.follow(output, found, shlex.split(command)[1] if command.startswith("cd ") else cwd)

    def check(self, command, failure, cwd):
        kind = "again" if " --again " in command else re.search(r"dlab (\w+)", command)[1]
        if kind == "guide":  # the lesson's own commands are not about this failure
            self.assertRegex(self.shell(command, cwd=cwd), r"(?m)^ *\d+\. \w", command)
            return ""
        self.kinds.add(kind)
        repeats = kind in ("test", "maelstrom")
        output = self.shell(command, status=int(repeats), typed="event\ncontinue\n", cwd=cwd)
        if kind == "again":
            self.assertIn("the same run again", output)
        elif kind == "debug":
            self.assertRegex(output, r"\(Pdb\) Event \d+(.|\n)*The replay ends here")
            self.assertNotIn("diverges", output)
        elif repeats or kind == "replay":
            self.assertEqual(seen(output), failure, command)
        return output

    def dlab(self, words, status=0):
        return self.shell(f"dlab {words}", status, cwd=self.cwd)

    def explore(self, verdict, repeat, others=("replay", "again", "debug")):
        failure, run = seen(verdict), re.search(r"look +dlab replay (.*)", verdict)[1]
        self.follow(verdict, failure)
        for view in VIEWS:
            shown = self.dlab(f"replay {run} {view}")
            self.assertEqual(f"dlab {repeat} " in shown, view not in ("--raw", "--json"), shown)
            self.follow(shown, failure)
        for form in re.search(r"the formats are (.*)", self.dlab("export --as nothing", 2))[1].split(", "):
            exported = self.dlab(f"export {run} --as {form}")
            self.assertEqual(f"dlab {repeat} " in exported, form in ("html", "player"))
            self.follow(page_text(exported) if form in ("html", "player") else exported, failure)
        self.assertEqual(self.kinds - {"shrink"}, {repeat, *others})  # only a long storm suggests shrink
        shrunk = self.dlab(f"shrink {run}")
        self.follow(shrunk, seen(shrunk))
        self.assertTrue(any(" --skip " in command for command in self.done))
        return shrunk

    def test_a_lab(self):
        verdict = self.dlab("test unique-ids -t one-node --first 0 -j 1 --html page -- './my node.py' --lockstep", 1)
        self.explore(verdict, "test")
        self.assertIn(re.search(r"repeat +(.*)", verdict)[1], page_text((self.work / "page").read_text()))

    def test_a_lab_from_a_subfolder_of_the_workspace(self):
        (self.work / "sub folder").mkdir()
        (self.work / "dlab.json").write_text(json.dumps(
            {"language": "python", "labs": {"unique-ids": {"run": ["python3", "my node.py", "--lockstep"]}}}))
        self.cwd = self.work / "sub folder"
        verdict = self.dlab("test unique-ids -t one-node -j 1", 1)
        self.follow(verdict, seen(verdict))
        self.assertTrue(any(command.startswith("cd ") for command in self.done))

    def test_a_scenario(self):
        (self.work / "six ids.scenario").write_text(SCENARIO)
        self.explore(self.dlab("test --scenario 'six ids.scenario' -- python3 'my node.py' --lockstep", 1), "test")

    @needs_virtual_time
    def test_a_maelstrom_run(self):
        verdict = self.dlab("maelstrom test -w unique-ids --bin 'my node.py' --node-count 1 --time-limit 1 --rate 10 "
                            "--seed 7 --test-count 3 -- 'an argument'", 1)
        self.assertRegex(self.explore(verdict, "maelstrom"), r"\n5 of \d+ operations and faults")

    def test_a_maelstrom_run_shrinks_to_its_partition(self):
        self.env["SENDS_DONE"] = "1"
        self.maelstrom("unique-ids", "--nodes n1,n2 --time-limit 2 --nemesis partition --availability total", status=1)
        shrunk = self.dlab("shrink maelstrom/unique-ids")
        self.assertRegex(shrunk, r"\n3 of \d+ operations and faults(.|\n)* cut ")
        self.assertEqual(seen(self.shell(re.search(r"repeat +(.*)", shrunk)[1], 1)), seen(shrunk))

    def test_a_run_file_from_elsewhere(self):
        verdict = self.dlab("maelstrom test -w unique-ids --bin 'my node.py' -n n1 --time-limit 3 -- --lockstep", 1)
        shutil.move(next(self.work.glob(".dlab/runs/*.db")), self.work / "their run.db")
        shown = self.dlab("replay 'their run.db'")
        self.assertNotRegex(shown, "--again|dlab debug")
        self.follow(shown, seen(verdict))
        self.assertIn("maelstrom", self.kinds)

    def test_no_debugger_is_offered_for_a_shell_script(self):
        (self.work / "node.sh").write_text("exec './my node.py' --lockstep\n")
        verdict = self.dlab("maelstrom test -w unique-ids --bin sh --nodes n1 --time-limit 3 -- node.sh", 1)
        self.follow(verdict, seen(verdict))
        self.assertEqual(self.kinds, {"maelstrom", "replay", "again"})

    def test_a_run_in_real_time_leads_to_sim(self):
        node = f"--bin python3 -- {shlex.quote(str(WORKLOADS))} echo twice"
        verdict = self.dlab(f"maelstrom test -w echo --nodes n1 --rate 50 --fabric proc {node}", 1)
        self.assertIn("--fabric proc", verdict)
        self.assertNotRegex(self.dlab("replay"), "--again|dlab debug")
        self.env["SENDS_DONE"] = "1"
        self.assertIn("(sim,", self.shell(self.dlab("shrink", 1).split("fails on sim: ")[1], 1))

    def test_a_node_that_is_not_deterministic(self):
        self.script("my node.py", FORGETS.replace('f"{me}-{count % 4}"', "os.getpid()"))
        self.dlab("maelstrom test -w unique-ids --bin 'my node.py' --nodes n1 --time-limit 3 -- --lockstep", 1)
        self.assertIn("dlab maelstrom test --check-determinism", self.dlab("replay --again", 1))
        verdict = self.dlab("maelstrom test -w unique-ids --bin 'my node.py' --nodes n1 --check-determinism "
                            "-- --lockstep", 1)
        self.assertIn("same seed, same run", self.shell(re.search(r"repeat +(.*)", verdict)[1], 1))

    def test_a_maelstrom_run_without_recorded_options(self):
        self.dlab("maelstrom test -w unique-ids --bin 'my node.py' --nodes n1 --time-limit 3 -- --lockstep", 1)
        with contextlib.closing(sqlite3.connect(next(self.work.glob(".dlab/runs/*.db")))) as db, db:
            db.execute("DELETE FROM meta WHERE key = 'options'")
        self.assertNotRegex(self.dlab("replay"), "--again|dlab test|dlab maelstrom")
        self.assertIn("an earlier release", self.dlab("shrink", 2))


if __name__ == "__main__":
    main()
