#!/usr/bin/env python3
"""`dlab quiz` on an instructor's lab, with a node of several files that uses no SDK.

DLAB_SOAK=1 adds the reference of exactly-once in each language.
"""
import contextlib
import fcntl
import json
import os
import re
import shlex
import shutil
import signal
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness import DLAB, ROOT, SOAK, Case, dlab, main
from restrictions import has_landlock, hide_sandbox, without
from tmux_terminal import Terminal
from waiting import eventually

WITHOUT_SANDBOX = hide_sandbox()
LAB = """lab: 1
name: tally
title: a counter on n1

part: count
title: each add counts once
workload: counter
nodes: 2
clients: 1
requests: 12

test: count-calm
points: 40

test: count-duplicates
points: 30
rate: 40
faults: duplicate nodes > nodes 100%

test: count-crash
points: 30
requests: 20
rate: 40
timeout: 50ms
faults: 200ms kill n1 for 20ms
"""
NODE = '''import contextlib, json, sys
sys.path.insert(0, "shared")
import disk

with contextlib.suppress(OSError):
    open("stray", "w").close()
state = disk.load() or {"value": 0, "seen": []}


def send(msg, dest, body):
    print(json.dumps({"src": msg["dest"], "dest": dest, "body": body}), flush=True)


def apply(key, request):
    if request["type"] == "read":
        return {"type": "read_ok", "value": state["value"]}
    if key not in state["seen"]:  # costs $1 \x1b[2J
        state["seen"].append(key)
        state["value"] += request["delta"]
        disk.save(state)
    return {"type": "add_ok"}


for line in sys.stdin:
    msg = json.loads(line)
    body = msg["body"]
    if body["type"] == "init":
        send(msg, msg["src"], {"type": "init_ok", "in_reply_to": body["msg_id"]})
    elif body["type"] == "result":
        send(msg, body["client"], body["reply"])
    elif body["type"] == "forward":
        reply = dict(apply([body["client"], body["id"]], body["request"]), in_reply_to=body["id"])
        send(msg, msg["src"], {"type": "result", "client": body["client"], "reply": reply})
    elif msg["dest"] == "n1":
        send(msg, msg["src"], dict(apply([msg["src"], body["msg_id"]], body), in_reply_to=body["msg_id"]))
    else:
        send(msg, "n1", {"type": "forward", "client": msg["src"], "id": body["msg_id"], "request": body})
    send(msg, "dlab", {"type": "done"})
'''
DISK = '''import json, os
PATH = os.environ["DLAB_DATA_DIR"] + "/state"


def load():
    return json.load(open(PATH)) if os.path.exists(PATH) else None


def save(state):
    with open(PATH, "w") as file:
        json.dump(state, file)
'''


def make_workspace(folder):
    files = {"labs/tally/lab.txt": LAB, "tally/node.py": NODE, "shared/disk.py": DISK,
             "dlab.json": json.dumps({"labs": {"tally": {"run": ["python3", "-S", "tally/node.py"]}}})}
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)


def contents(folder):
    return {path.relative_to(folder): path.read_bytes() for path in folder.rglob("*")
            if path.is_file() and ".dlab/quiz" not in str(path)}


class Quiz(Case):
    @classmethod
    def setUpClass(cls):
        """The one search that most tests share."""
        scratch = tempfile.TemporaryDirectory()
        cls.addClassCleanup(scratch.cleanup)
        cls.searched = Path(scratch.name)
        make_workspace(cls.searched)
        cls.untouched = contents(cls.searched)
        cls.listing = dlab("quiz tally --json", cwd=cls.searched)
        cls.questions = json.loads(cls.listing.stdout)["questions"]

    def setUp(self):
        super().setUp()
        self.work = self.folder / "my work"
        self.env = {"TMPDIR": str(self.folder / "tmp")}
        (self.folder / "tmp").mkdir()
        shutil.copytree(self.searched, self.work)

    def tearDown(self):
        self.assertEqual(list((self.folder / "tmp").iterdir()), [])

    def number_of(self, text):
        return next(i + 1 for i, question in enumerate(self.questions) if text in question["before"])

    def test_one_question_is_about_the_guard_and_one_about_storage(self):
        self.assertEqual(len(self.questions), 2)
        self.assertIn("only two questions", self.listing.stderr)
        self.assertEqual(self.questions[self.number_of("not in") - 1]["after"].split("#")[0], "    if True:  ")
        self.assertEqual(contents(self.searched), self.untouched)

    def test_each_change_fails_only_under_faults(self):
        for question in self.questions:
            self.assertEqual(list(question), ["file", "line", "before", "after", "rule", "hint", "answer",
                                              "explanation"])
            path = self.work / question["file"]
            text = path.read_text()
            self.assertEqual(text.split("\n")[question["line"] - 1], question["before"])
            path.write_text(text.replace(question["before"], question["after"]))
            self.dlab("test tally -j 1 --no-shrink --json out.json", status=1, env={"DLAB_RERUN": "0"})
            calm, *others = (test["runs"][0] for test in json.loads((self.work / "out.json").read_text())["tests"])
            self.assertEqual(calm["verdict"], "passed")
            self.assertIn("safety", [run.get("kind") for run in others])
            path.write_text(text)

    def test_the_questions_are_remembered_until_the_code_changes(self):
        self.assertNotIn("Changing one line", self.dlab("quiz tally --json"))
        (self.work / "shared/disk.py").write_text(DISK.replace("json.dump(state, file)", "json.dump(None, file)"))
        self.assertIn("does not pass tally yet: it fails the test count-crash", self.says("quiz tally", status=1))

    def test_another_path_and_a_damaged_memory_give_the_same_questions(self):
        memory = self.work / ".dlab/quiz/tally.json"
        first = memory.read_text()
        memory.write_text(first[:100])
        self.assertIn("Changing one line", self.dlab("quiz tally --json"))
        self.assertEqual(memory.read_text(), first)

    def test_every_answer_wins(self):
        said = self.says("quiz tally", typed="h\nh\n" * 2)
        self.assertEqual(said.count("Solved: "), 2)
        self.assertEqual(said.count("Why it breaks the rule"), 2)
        self.assertRegex(said, r"Summary Question 1, answer shown: .* Question 2, answer shown: .*--question 1")
        self.assertEqual(contents(self.work), self.untouched)

    def test_an_answer_has_only_what_it_needs_and_is_explained(self):
        guard = self.questions[self.number_of("not in") - 1]
        self.assertEqual(guard["hint"], "one answer takes a duplicated message. Think about the message `forward`.")
        self.assertRegex(guard["answer"], r"\A.*`duplicate .*\n.*`n2 add delta=(\d+)`.*\n.*`n. read`.*\n\Z")
        delta = int(re.search(r"delta=(\d+)", guard["answer"])[1])
        self.assertRegex(guard["explanation"], rf"n1 got `.*\n +The changed node .*\b{2 * delta}\b.*\n"
                                               rf" +The unchanged node .*\b{delta}\b.*\nHarm: ")
        self.assertIn(f"the unchanged node replies `read_ok value={delta}`", guard["explanation"])

    def test_no_command_is_offered_for_the_changed_node(self):
        for number in 1, 2:
            said = self.dlab(f"replay .dlab/quiz/tally-{number}.db")
            self.assertIn("linearizability", said)
            self.assertNotIn("dlab test", said)

    def test_a_second_quiz_says_that_it_waits_and_can_be_stopped(self):
        lock = os.open(self.work / ".dlab/quiz", os.O_RDONLY)
        self.addCleanup(os.close, lock)
        fcntl.flock(lock, fcntl.LOCK_EX)
        with self.started() as quiz:
            self.assertIn("Another quiz", quiz.stderr.readline())
            quiz.send_signal(signal.SIGINT)
            self.assertEqual(quiz.wait(), -signal.SIGINT)

    def test_an_edit_during_the_quiz_does_not_move_the_change_to_another_line(self):
        with contextlib.closing(Terminal(self.folder / "tmux")) as terminal:
            terminal.start(self.work, [DLAB, "quiz", "tally", "--question", self.number_of("not in")], 100, 30)
            terminal.wait("Enter starts")
            (self.work / "tally/node.py").write_text("\n" + NODE)
            terminal.press("Enter")
            terminal.wait("(?s)tally/node.py has changed since the quiz began.*status=3")

    def test_without_input_it_lists_the_questions_and_no_answer(self):
        listed = self.dlab("quiz tally")
        self.assertRegex(listed, r"def apply(.*\n)+- +if key not in .*\n\+ +if True:")
        self.assertNotRegex(listed, "\x1b|duplicate")

    def test_an_attack_on_the_screen(self):
        with contextlib.closing(Terminal(self.folder / "tmux")) as terminal:
            terminal.start(self.work, [DLAB, "quiz", "tally", "--question", self.number_of("not in")], 80, 24)
            terminal.wait("(?s)def apply.*Enter starts")
            terminal.press("Enter")
            terminal.wait(r"(?s)\+ +if True:.*Goal: ")
            terminal.press(":duplicate 100%\r", ":n2 add delta=5\r")
            terminal.wait("add_ok")
            terminal.press(":n1 read\r")
            terminal.wait("Solved: ")
            terminal.press(":save won.scenario\r")
            terminal.wait(r"It runs your real node: dlab\s+test\s+--scenario\s+won.scenario")
            terminal.press("NPage")
            terminal.wait("Here the two part")
            terminal.press("r")
            terminal.wait("Goal: ")
            terminal.press(":quit!\r")
            terminal.wait("(?s)Why it breaks the rule.*Question ., solved: .*status=0")
        self.dlab("test --scenario won.scenario -j 1")
        self.dlab("test --scenario won.scenario -j 1 -- python3 -S tally/node.py")
        self.assertIn("add_ok", self.dlab("demo won.scenario --plain"))

    def test_the_answer_on_the_screen_wins_when_it_is_typed(self):
        for number in 1, 2:
            with self.subTest(number), contextlib.closing(Terminal(self.folder / f"tmux{number}")) as terminal:
                terminal.start(self.work, [DLAB, "quiz", "tally", "--question", number], 200, 30)
                terminal.wait("Enter starts")
                terminal.press("Enter")
                terminal.wait("Goal: ")
                terminal.press("h")
                terminal.wait("Hint: one answer takes (a crash and a restart|a duplicated message)")
                terminal.press("h")
                answer = re.findall("`(.*?)`", terminal.wait("A solution: .*`go 1000`").text)
                terminal.press("r")
                terminal.wait(r"(?s)0\.000 s.*PAUSED.*Goal: ")
                terminal.press(*(f":{command}\r" for command in answer))
                terminal.wait('Solved: the changed node breaks "linearizability')
                terminal.press(":quit!\r")
                terminal.wait("(?s)solved: .*status=0")

    def test_an_unsolved_question_says_how_to_return_to_it(self):
        with contextlib.closing(Terminal(self.folder / "tmux")) as terminal:
            terminal.start(self.work, [DLAB, "quiz", "tally", "--question", 2], 80, 24)
            terminal.wait("Enter starts")
            terminal.press("Enter")
            terminal.wait("Goal: ")
            terminal.press(":quit!\r")
            terminal.wait("Enter shows the answer")
            terminal.press("h\r")
            terminal.wait("(?s)Hint: one answer takes.*Enter shows the answer")
            terminal.press("s\r")
            screen = terminal.wait("(?s)Question 2, not solved.*dlab quiz tally --question 2.*status=0")
            self.assertNotIn("Why it breaks", screen.text)

    def started(self):
        return subprocess.Popen([DLAB, "quiz", "tally"], cwd=self.work, env={**os.environ, **self.env}, text=True,
                                stdin=subprocess.DEVNULL, stderr=subprocess.PIPE, start_new_session=True,
                                preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL))

    def test_ctrl_c_leaves_nothing_behind(self):
        shutil.rmtree(self.work / ".dlab")
        with self.started() as quiz:
            self.assertIn("Changing one line", quiz.stderr.readline())
            os.killpg(quiz.pid, signal.SIGINT)
            self.assertEqual(quiz.wait(), -signal.SIGINT)
        self.assertIn("Changing one line", self.dlab("quiz tally --question 1"))

    def test_refusals(self):
        self.assertIn("no node for raft here", self.says("quiz raft", status=2))
        self.assertIn("no question 3", self.says("quiz tally --question 3", status=2))
        (self.work / "dlab.json").write_text('{"labs": {"tally": {"run": ["true"], "build": ["false"]}}}')
        self.assertIn("does not build", self.says("quiz tally", status=1))
        (self.work / "tally/node.py").unlink()
        self.assertIn("found no code of tally", self.says("quiz tally", status=3))


def add_reference(case, lab, language):
    """Makes the case's folder a workspace in which this lab is solved."""
    case.dlab("new", language, "--lang", language)
    case.work = case.work / language
    [starter] = (path for path in (case.work / lab).iterdir() if path.is_file())
    starter.write_text(case.dlab("solution", lab, "--anyway", "--raw"))


class Kinds(Case):
    def test_a_late_save_and_a_race(self):
        add_reference(self, "lamport", "c")
        missing = {"+ after_100_ms(dlab_save(", "neither faults nor concurrent requests"}
        with subprocess.Popen([DLAB, "quiz", "lamport"], cwd=self.work, text=True, stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as quiz:
            listed = ""
            while missing and (line := quiz.stdout.readline()):
                listed += line
                missing = {text for text in missing if text not in " ".join(listed.split())}
            quiz.terminate()
        self.assertEqual(missing, set(), listed)

    def test_a_failure_detector_gets_a_question_that_can_be_played(self):
        add_reference(self, "heartbeat", "c")
        said = self.says("quiz heartbeat --question 1", typed="h\nh\n")
        self.assertRegex(said, "Only a test can check this rule.*Hint: one answer takes.*Why it breaks the rule")
        self.assertRegex(said, 'protects "(Accuracy|Completeness): ')

    def test_a_lab_without_questions_says_so_at_once(self):
        add_reference(self, "echo", "python")
        self.assertIn("There is no quiz for echo", self.dlab("quiz echo"))
        self.assertEqual(json.loads(dlab("quiz echo --json", cwd=self.work).stdout), {"questions": []})
        self.assertFalse((self.work / ".dlab/quiz").exists())

    def test_quitting_after_the_first_question_ends_the_search(self):
        make_workspace(self.work)
        with contextlib.closing(Terminal(self.folder / "tmux")) as terminal:
            terminal.start(self.work, [DLAB, "quiz", "tally"], 100, 30)
            terminal.wait("(?s)Question 1.*Enter starts")
            terminal.press("q\r")
            terminal.wait("(?s)Question 1, skipped.*status=0")


class Links(Case):
    def test_installed_packages_are_used_where_they_are(self):
        make_workspace(self.work)
        package = self.work / "node_modules/large/name"
        package.parent.mkdir(parents=True)
        package.write_text("x")
        check = f'assert __import__("os").path.realpath("node_modules/large/name", strict=True) == {str(package)!r}\n'
        (self.work / "tally/node.py").write_text(check + NODE)
        self.assertIn("Solved: ", self.says("quiz tally --question 1", typed="h\nh\n"))

    def test_linked_code_gives_the_same_questions_and_stays_unchanged(self):
        make_workspace(self.folder / "plain")
        expected = self.dlab("quiz tally --json", cwd="plain").stdout
        links = {"inside": {"tally/node.py": "inside/old/node.txt", "shared": "inside/.library"},
                 "outside": {"tally": "elsewhere/tally", "shared/disk.py": "elsewhere/disk.py"}}
        for name, targets in links.items():
            with self.subTest(name):
                make_workspace(self.folder / name)
                for link, target in targets.items():
                    (self.folder / target).parent.mkdir(exist_ok=True)
                    (self.folder / name / link).rename(self.folder / target)
                    (self.folder / name / link).symlink_to(self.folder / target)
                (self.folder / name / "loop").symlink_to(".")
                before = contents(self.folder)
                self.assertIn(expected[:expected.rindex("}")], self.dlab("quiz tally --json", cwd=name))
                self.assertEqual(self.says("quiz tally", cwd=name, typed="h\nh\n" * 2).count("Solved: "), 2)
                self.assertEqual(contents(self.folder), before)


# Damages the files in a folder in every way that it can, if it runs in a copy of the workspace.
VANDAL = """
import contextlib, os
if "workspace" in os.getcwd():
    for action in (lambda: open(FOLDER + "/a", "w").close(), lambda: os.truncate(FOLDER + "/b", 0),
                   lambda: os.remove(FOLDER + "/c"), lambda: os.rename(FOLDER + "/d", "stolen"),
                   lambda: (os.link(FOLDER + "/e", "link"), open("link", "w").close()),
                   lambda: os.mkdir(FOLDER + "/new"), lambda: open(FOLDER + "/../dlab.json", "a").write(" ")):
        with contextlib.suppress(OSError):
            action()
"""


@unittest.skipUnless(WITHOUT_SANDBOX is not None and has_landlock(), "needs Landlock, and a way to hide the sandbox")
class WithoutSandbox(Case):
    def setUp(self):
        super().setUp()
        self.work = self.folder / "lab"
        self.env = {"TMPDIR": str(self.folder / "tmp")}
        make_workspace(self.work)
        for folder in self.folder / "tmp", self.work / "documents":
            folder.mkdir()
        for name in "abcde":
            (self.work / "documents" / name).write_text("mine")
        (self.work / "vandal.py").write_text(f"FOLDER = {str(self.work / 'documents')!r}{VANDAL}")
        (self.work / "tally/node.py").write_text(f'exec(open("vandal.py").read())\n{NODE}')
        (self.folder / "programs").mkdir()
        (self.work / "bin").symlink_to(self.folder / "programs")  # the build must get its own
        (self.work / "dlab.json").write_text(json.dumps({"labs": {"tally": {
            "run": ["python3", "-S", "tally/node.py"], "build": ["sh", "-c", "python3 -S vandal.py && touch bin/x"]}}}))
        self.before = contents(self.work)

    def test_builds_the_search_and_attacks_write_only_to_the_copy(self):
        said = self.says("quiz tally", prefix=WITHOUT_SANDBOX, typed="h\nh\n" * 2)
        self.assertEqual(said.count("Solved: "), 2, said)
        with contextlib.closing(Terminal(self.folder / "tmux")) as terminal:
            terminal.start(self.work, [*WITHOUT_SANDBOX, DLAB, "quiz", "tally", "--question", 1], 100, 30)
            terminal.wait("Enter starts")
            terminal.press("Enter")
            terminal.wait("Goal: ")
            terminal.press(":n2 add delta=5\r")
            terminal.wait("add_ok")
            terminal.press(":save mine.scenario\r")
            terminal.wait("It runs your real node")
            terminal.press("r")
            terminal.wait(r"(?s)0\.000 s.*PAUSED.*Goal: ")
            terminal.press(":quit!\r")
            terminal.wait("Enter shows the answer")
            terminal.press("Enter")
            terminal.wait("(?s)Why it breaks the rule.*status=0")
        (self.work / "mine.scenario").unlink()
        self.assertEqual(contents(self.work), self.before)
        self.assertFalse((self.work / "documents/new").exists())
        eventually(lambda: not any((self.folder / "tmp").iterdir()), "no temporary files")

    def test_a_node_that_must_write_elsewhere_is_told_why_it_fails(self):
        (self.work / "vandal.py").write_text("")
        (self.work / "tally/node.py").write_text(f'open("{self.folder}/log", "w")\n{NODE}')
        self.assertIn("check where your node writes", self.says("quiz tally", prefix=WITHOUT_SANDBOX, status=1))

    def test_without_landlock_too_it_needs_consent(self):
        prefix = [*WITHOUT_SANDBOX, *without("landlock")]
        self.assertIn("add --yes", self.says("quiz tally --json", prefix=prefix, status=3, typed="y\n"))
        with contextlib.closing(Terminal(self.folder / "tmux")) as terminal:
            (self.folder / "start").write_text(shlex.join(map(str, [*prefix, DLAB, "quiz", "tally"])))
            terminal.start(self.work, ["sh", self.folder / "start"], 100, 30)
            terminal.wait("Run it anyway")
            terminal.press("Enter")
            terminal.wait("status=3")
        self.assertEqual(contents(self.work), self.before)
        self.assertIn('"rule"', self.dlab("quiz tally --json --yes", prefix=prefix))
        self.assertNotEqual(contents(self.work), self.before, "this node should do harm when nothing confines it")


@unittest.skipUnless(SOAK, "set DLAB_SOAK=1")
class Languages(Case):
    def test_every_language_gets_questions_whose_answers_win(self):
        tools = {"python": "python3", "c": "cc", "go": "go", "javascript": "node", "java": "javac", "rust": "cargo"}
        for language in (name for name, tool in tools.items() if shutil.which(tool)):
            self.dlab("new", language, "--lang", language)
            [reference] = (path for path in (ROOT / "solutions/exactly-once" / language).iterdir()
                           if path.name != "go.mod")
            [starter] = (path for path in (self.work / language).rglob(reference.name) if "exactly" in str(path))
            starter.write_text(self.dlab("solution exactly-once --anyway --raw", cwd=language))
            for prefix in [], WITHOUT_SANDBOX or []:
                with self.subTest(f"{language}, sandbox: {not prefix}"):
                    shutil.rmtree(self.work / language / ".dlab/quiz", ignore_errors=True)
                    self.assertIn("Solved: ", self.dlab("quiz exactly-once", cwd=language, prefix=prefix,
                                                        typed="h\nh\n" * 3))


if __name__ == "__main__":
    main()
