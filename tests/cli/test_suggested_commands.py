#!/usr/bin/env python3
"""Pastes into a shell each command that dlab prints after a failure, and each recipe of the manual that takes a run.

CASES has the places and the failures. To run one: test_suggested_commands.py Pasted.test_mit
"""
import contextlib
import html
import json
import re
import shlex
import shutil
import sqlite3
import sys

from harness import ROOT, SOAK, main

sys.dont_write_bytecode = True
from maelstrom_case import WORKLOADS, ShellCase, needs_virtual_time

VIEWS = ["--evidence", "--all", "--around 5", "--type init", "--from 0.1 --to 0.2", "--width 40", "--node c0"]
# A field of a report, a line of a page, or a command in the middle of a sentence.
COMMAND = re.compile(r"^(?: {4}\S* +| {2})?((?:cd .* && )?dlab [a-z]+ .*)$|`(dlab\s[^`]*)`", re.M)
# A line of an example, or a command with options in the middle of a sentence.
RECIPE = re.compile(r"^(?: {4}|\$ )((?:dlab (?:replay|open|shrink|debug|export)|sqlite3 \.dlab)\b.*?)(?: +#.*)?$"
                    r"|`(dlab (?:replay|open|export) -[^`]*|[^`\n]*dlab run --from RUN|dlab check store/[^`]*)`"
                    r"|^ {4}(grep .* store/latest/\S+)", re.M)
ESCAPE = re.compile(r"\x1b(?:\[[0-9;?]*[A-Za-z]|\(B)")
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
GOSSIPS_ONCE = '''
import json, sys
values = []
for line in sys.stdin:
    message = json.loads(line)
    body, me = message["body"], message["dest"]
    kind, out = body.get("type"), []
    if kind == "init":
        peers = [peer for peer in body["node_ids"] if peer != me]
    if kind in ("broadcast", "gossip") and body["message"] not in values:
        values.append(body["message"])
    if kind == "broadcast":
        out = [(peer, {"type": "gossip", "message": body["message"]}) for peer in peers]
    if "msg_id" in body:
        fields = {"messages": values} if kind == "read" else {}
        out.append((message["src"], {"type": kind + "_ok", "in_reply_to": body["msg_id"], **fields}))
    for dest, body in out + [("dlab", {"type": "done"})]:
        print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)
'''
NODE = "-- python3 -S 'my node.py' --lockstep"
GRADE = "grade class --labs unique-ids --rubric rubric.json -j 1"
# The place, the command that fails there, and the kinds of command that it must lead to.
CASES = {
    "workspace": ("workspace", "test unique-ids -t one-node -j 1 --html page.html", "test guide again debug"),
    "workspace_with_options": ("workspace", "test unique-ids -t one-node -j 1 --first 0 --seed 5 -v", "test debug"),
    "workspace_explored": ("workspace", "explore broadcast --depth 1 --no-storms --seed 3 -j 1", "explore again"),
    "outside": ("outside", f"test unique-ids -t one-node --first 0 -j 1 --html page.html {NODE}", "test guide debug"),
    "outside_scenario": ("outside", f"test --scenario 'six ids.scenario' {NODE}", "test again debug"),
    "outside_explored": ("outside", "explore broadcast --depth 1 --no-storms --first 0 -j 1 -- python3 -S gossip.py",
                         "explore again"),
    "outside_storm": ("outside", "test broadcast -t storm --seeds 20 -x -j 1 -- python3 -S gossip.py", "test shrink"),
    "maelstrom": ("outside", "maelstrom test -w unique-ids --bin 'my node.py' --node-count 1 --time-limit 1 --rate 10 "
                  "--latency 3 --seed 7 --test-count 3 -- 'an argument'", "maelstrom again debug"),
    "student": ("student", GRADE, "test again debug"),
    "student_scenario": ("student", f"{GRADE} --box none --scenario 'six ids.scenario'", "test again"),
    "student_of_one_file": ("student_of_one_file", f"{GRADE} --box none", "test again"),
    "mit": ("mit", "test raft -t elect-many -j 1 --seed 2", "test guide again"),
}
SLOW = "outside_explored", "outside_storm", "student_of_one_file"
# The others get all recipes only with DLAB_SOAK=1. A student's run is a run in a workspace.
WITH_ALL_RECIPES = "workspace", "outside", "maelstrom", "mit"


def seen(report):
    return re.search(r"^ +seen +(.*)", report, re.M)[1]


def page_text(page):
    blocks = re.findall(r"<(?:pre|code)>([^<]*)</", page)
    return html.unescape("\n".join(blocks))


def recipes():
    text = "".join(page.read_text() for page in sorted((ROOT / "stages/manual").glob("*.md")))
    return [" ".join(match[match.lastindex].split()) for match in RECIPE.finditer(text.replace("\\\n", ""))]


def query(run, sql):
    with contextlib.closing(sqlite3.connect(run)) as db:
        return db.execute(sql).fetchall()


def verdict_of(run):
    meta = dict(query(run, "SELECT key, value FROM meta"))
    return {key: meta[key] for key in ("lab", "test", "verdict", "rule", "trace_hash")}


class Shell(ShellCase):
    def setUp(self):
        super().setUp()
        self.script("my node.py", FORGETS)
        self.done, self.kinds, self.products = set(), set(), []
        self.cwd = self.root = self.work

    def dlab(self, words, status=0):
        return self.shell(f"dlab {words}", status, cwd=self.cwd)

    def on_terminal(self, command, status=0, typed=""):
        if not shutil.which("script"):
            self.skipTest("script is not installed")
        command = shlex.quote(f"stty cols 200 rows 50; TERM=xterm; export TERM; {command}")
        return ESCAPE.sub("", self.shell(f"script -qec {command} /dev/null", status, typed, self.cwd))

    def latest_run(self):
        return max(self.root.glob(".dlab/runs/*.db"), key=lambda path: path.stat().st_mtime_ns)

    def follow(self, text, failure=None, cwd=None):
        """Pastes the commands in the text, and those that they print. All are about the latest run by default."""
        failure = failure or verdict_of(self.latest_run())
        for command in (match[1] or " ".join(match[2].split()) for match in COMMAND.finditer(text)):
            if (command, failure["trace_hash"]) in self.done:
                continue
            self.done.add((command, failure["trace_hash"]))
            with self.subTest(command):
                output = self.paste(command, failure, cwd or self.cwd)
                self.follow(output, None if command.startswith("dlab shrink") else failure,
                            (cwd or self.cwd) / shlex.split(command)[1] if command.startswith("cd ") else cwd)

    def paste(self, command, failure, cwd):
        """Checks what the command does. Returns its output, if that is about the failure."""
        kind = "again" if " --again " in command else re.search(r"^(?:.*(?:&&|\|) )?(?:dlab )?(\w+)", command)[1]
        self.kinds.add(kind)
        if kind in ("test", "maelstrom", "explore"):
            if (self.root / "src/go.mod").exists():
                self.assertNotIn(" -- ", command, "this would not build the checkout")
            for product in self.products:  # as after an edit, the node must be built again
                product.unlink(missing_ok=True)
            output = self.shell(command, status=1, cwd=cwd)
            self.assertEqual(verdict_of(self.latest_run()), failure, output)
            return output
        if kind == "open" and "--still" not in command:
            self.on_terminal(command, typed="qq")
            self.assertIn(failure["test"], self.shell(f"{command} --size 160x50 --still -", cwd=cwd))
            return ""
        output = self.shell(command, typed="event\ncontinue\n", cwd=cwd)
        if kind == "again":
            self.assertIn("the same run again", output)
        elif kind == "debug":
            self.assertRegex(output, r"\(Pdb\) Event \d+(.|\n)*The replay ends here")
            self.assertNotIn("diverges", output)
        elif kind == "guide" and "--rule" in command:
            self.assertRegex(output, rf"(?m)^ *{command.split()[-1]}\. \w")
        elif around := re.search(r"--steps --around (\d+)", command):
            self.assertRegex(output, rf"(?m)^[ >*]*{around[1]} ")
        elif kind == "replay" and not re.search("--raw|--json", command):
            self.assertRegex(output, f"failed +{failure['lab']}/{failure['test']}")
            if command.endswith(" --steps"):  # the plain log suggests other commands
                output += f"\n{command.removesuffix(' --steps')}\n"
        elif written := re.search(r"(?:-o|--still|save) (\w\S*)", command):
            output = (cwd / written[1]).read_text()
            self.assertTrue(output)
            if kind == "run":
                self.shell(f"dlab demo {written[1]} --record saved.db", cwd=cwd)
                replies = "SELECT count(*) FROM readable WHERE kind = 'reply'"
                self.assertGreaterEqual(query(cwd / "saved.db", replies), query(cwd / f"{written[1]}.db", replies))
            return page_text(output) if written[1].endswith(".html") else ""
        return output if kind in ("replay", "again", "shrink") else ""


class Pasted(Shell):
    # --- the places ---

    def outside(self):
        self.script("gossip.py", GOSSIPS_ONCE)
        (self.work / "six ids.scenario").write_text(SCENARIO)

    def workspace(self):
        self.outside()
        self.cwd, self.products = self.root / "sub folder", [self.root / "built.py"]
        self.cwd.mkdir()
        labs = {lab: {"build": ["cp", source, "built.py"], "run": ["python3", "-S", "built.py", "--lockstep"]}
                for lab, source in {"unique-ids": "my node.py", "broadcast": "gossip.py"}.items()}
        (self.root / "dlab.json").write_text(json.dumps({"language": "python", "labs": labs}))

    def hand_in(self, *files):
        self.teacher = self.work / "the teacher's"
        (self.teacher / "class/s1").mkdir(parents=True)
        for name in files:
            shutil.copy(self.work / name, self.teacher / "class/s1")
        (self.teacher / "six ids.scenario").write_text(SCENARIO)
        (self.root / "six-ids.scenario").write_text(SCENARIO)  # handed out, as the manual says
        (self.teacher / "rubric.json").write_text(json.dumps({"format": 1, "storms": 1}))
        self.cwd = self.root

    def student(self):
        self.workspace()
        self.hand_in("dlab.json", "my node.py")

    def student_of_one_file(self):
        self.script("unique-ids.py", FORGETS.replace('"--lockstep" in sys.argv', "True"))
        self.hand_in("unique-ids.py")
        self.workspace()
        self.cwd = self.root

    def mit(self):
        if not shutil.which("go"):
            self.skipTest("Go is not installed")
        self.env["CGO_ENABLED"] = "0"
        self.cwd = shutil.copytree(ROOT / "tests/nodes/mit", self.root / "src") / "raft"
        source = self.cwd / "raft.go"
        source.write_text(source.read_text().replace(" && (rf.Vote == -1 || rf.Vote == args.CandidateId)", ""))

    # --- what is pasted there ---

    def paste_from_verdict(self, words):
        verdict, run = self.dlab(words, 1), self.latest_run()
        self.follow(verdict)
        self.follow(self.on_terminal(f"dlab {words}", 1))
        if "--html" in words:
            self.assertIn(re.search(r"repeat +(.*)", verdict)[1], page_text((self.cwd / "page.html").read_text()))
        return run

    def paste_from_pages(self, words):
        """The student has the pages and the submitted files, and nothing of the teacher's."""
        test = "six-ids" if "--scenario" in words else "one-node"
        self.shell(f"dlab {words}", cwd=self.teacher)
        pages = [(self.teacher / "grades/students/s1" / name).read_text()
                 for name in (f"unique-ids-{test}.html", "index.html")]
        shutil.rmtree(self.teacher)
        for page in pages:
            shutil.rmtree(self.root / ".dlab", ignore_errors=True)
            commands = [line for line in page_text(page).splitlines() if COMMAND.match(line) and test in line]
            self.assertIn(seen(self.shell(commands[0], 1)), html.unescape(page))
            run, self.done = self.latest_run(), set()
            self.follow("\n".join(commands))
        return run

    def adapt(self, recipe, run):
        """Replaces the example's run, event, node and types of message."""
        failure = verdict_of(run)
        seq, node = query(run, "SELECT max(seq), dst FROM readable WHERE type = 'init'")[0]
        for example, own in {r"(?<=^dlab )(\w+) [\w-]+/[\w-]+(?= |$)": rf"\1 {failure['lab']}/{failure['test']}",
                             r"(?<=^dlab )(\w+) \w[\w-]*(?= |$)": rf"\1 {failure['lab']}",
                             r"(--at|--around) \d+": rf"\1 {seq}", r"--node n\d": f"--node {node}",
                             r"--type propose": "--type init", r"\bFILE\b": "saved.scenario",
                             r"\S+\.db\b|\bRUN\b": lambda _: shlex.quote(str(run))}.items():
            recipe = re.sub(example, own, recipe)
        return recipe

    def paste_recipes(self, run, chosen):
        failure = verdict_of(run)
        for recipe in chosen:
            needs_workload = "stable" in recipe or " -c " in recipe  # Maelstrom's own tests run these
            is_elsewhere = "store/latest" in recipe and (failure["lab"] != "maelstrom" or needs_workload)
            if is_elsewhere or (recipe.startswith("sqlite3") and not shutil.which("sqlite3")):
                continue
            run.touch()
            with self.subTest(recipe):
                command = self.adapt(recipe, run)
                if command.startswith("dlab debug") and "debug" not in self.kinds:
                    self.assertIn("MIT", self.shell(command, status=(1, 2, 3), cwd=self.cwd))
                    continue
                if command.startswith("dlab shrink") and "--budget" not in command and not SOAK:
                    continue
                output = self.paste(command, failure, self.cwd)
                self.follow(output, None if command.startswith("dlab shrink") else failure)

    def check_case(self, name):
        (place, words, kinds), is_main = CASES[name], name in WITH_ALL_RECIPES
        if name in SLOW and not SOAK:
            self.skipTest("only with DLAB_SOAK=1")
        getattr(self, place)()
        run = self.paste_from_pages(words) if words.startswith("grade") else self.paste_from_verdict(words)
        self.assertLessEqual({"replay", *kinds.split()}, self.kinds)
        self.paste_recipes(run, recipes() + [f"dlab replay run.db {view}" for view in VIEWS] if is_main or SOAK else
                           ["dlab shrink run.db --budget 1", "echo save FILE | dlab run --from RUN"])
        self.assertLessEqual({"open", "shrink", "export", "run"} if is_main else {"shrink"}, self.kinds)


for case in CASES:
    setattr(Pasted, f"test_{case}", needs_virtual_time(lambda self, name=case: self.check_case(name)))


class SpecialRuns(Shell):
    def test_a_maelstrom_run_shrinks_to_its_partition(self):
        self.env["SENDS_DONE"] = "1"
        self.maelstrom("unique-ids", "--nodes n1,n2 --time-limit 2 --nemesis partition --availability total", status=1)
        shrunk = self.dlab("shrink maelstrom/unique-ids")
        self.assertRegex(shrunk, r"\n3 of \d+ operations and faults(.|\n)* cut ")
        self.assertEqual(seen(self.shell(re.search(r"repeat +(.*)", shrunk)[1], 1)), seen(shrunk))

    def test_a_run_file_from_elsewhere(self):
        self.dlab("maelstrom test -w unique-ids --bin 'my node.py' -n n1 --time-limit 3 -- --lockstep", 1)
        shutil.move(next(self.work.glob(".dlab/runs/*.db")), self.work / "their run.db")
        shown = self.dlab("replay 'their run.db'")
        self.assertNotRegex(shown, "--again|dlab debug")
        self.follow(shown, verdict_of(self.work / "their run.db"))
        self.assertIn("maelstrom", self.kinds)

    def test_no_debugger_is_offered_for_a_shell_script(self):
        (self.work / "node.sh").write_text("exec './my node.py' --lockstep\n")
        verdict = self.dlab("maelstrom test -w unique-ids --bin sh --nodes n1 --time-limit 3 -- node.sh", 1)
        self.follow(verdict)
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
