#!/usr/bin/env python3
"""Labs without C: the example, the errors of lab.txt, and each way in which a grader program can fail."""
import json
import os
import shlex
from pathlib import Path

from harness import ROOT, main
from own_lab_fixtures import REFERENCE, LabCase, example

HEAD = "lab: 1\nname: mine\n"
PART = "part: one\nworkload: register\n"
TEST = "test: calm\npoints: 100\n"
GRADED = (HEAD + "grader: {}\nrequest: generate -> generate_ok {{id: int}}\npart: one\n" + TEST
          + "nodes: 1\nclients: 1\nrequests: 3\n")
IDS = ["sh", str(ROOT / "tests/nodes/fixed_reply.sh"), '"id":1']
NO_VERDICT = "the grader of the lab mine failed, so this run has no verdict"


class Example(LabCase):
    def setUp(self):
        super().setUp()
        self.dlab("new-lab", "shop")

    def test_the_storm_catches_two_wrong_nodes_and_their_seeds_repeat(self):
        for wrong in "forgets_ledger", "adds_every_grant":
            node = ["python3", f"labs/shop/wrong/{wrong}.py"]
            failed = next(run for run in self.runs("shop", "-t", "storm", "-j", "1", node=node, status=1)
                          if "rule" in run)
            self.assertIn("no more tickets are sold than exist", failed["rule"])
            self.assertEqual(failed["kind"], "safety")
            alone, = self.runs("shop", "-t", "storm", "--seed", str(failed["seed"]), node=node, status=1)
            self.assertEqual(alone["hash"], failed["hash"])
        self.assertIn("the same run again", self.dlab("replay", "--again"))

    def test_a_scenario_uses_the_grader_and_the_storms_fault_model(self):
        self.write("crash.scenario", "scenario: 1\nlab: shop\nruns: 1\ngo 900\nkill n2\ngo 50\nstart n2\n")
        self.dlab("test", "--scenario", "crash.scenario", "--", *REFERENCE)
        wrong = "labs/shop/wrong/forgets_ledger.py"
        self.dlab("test", "--scenario", "crash.scenario", "--no-shrink", "--", "python3", wrong, status=1)
        with open(self.work / "labs/shop/lab.txt", "a") as file:
            file.write("without: crash\n")
        self.assertIn("does not ask nodes to survive",
                      self.dlab("test", "--scenario", "crash.scenario", "--", *REFERENCE, status=2))

    def test_it_has_a_lesson_and_hints_and_is_found_from_elsewhere(self):
        (self.work / "other").mkdir()
        self.assertIn("dlab test shop -t sell-calm", self.dlab("guide", "shop", cwd="other",
                                                               env={"DLAB_LABS": "../labs/shop"}))
        self.assertIn("Which message", self.dlab("hint", "shop", "sell-partition"))
        self.dlab("guide", "shop", cwd="other", status=2)
        self.assertIn("already exists", self.dlab("new-lab", "shop", status=2))

    def test_a_new_page_of_the_manual_takes_no_id_away(self):
        self.assertIn("Warning", self.dlab("new-lab", "testing"))
        self.assertIn("dlab test testing", self.dlab("guide", "testing"))

    def test_it_is_short(self):
        files = [self.work / "labs/shop" / name for name in ("lab.txt", "grader.py")]
        self.assertLess(sum(len(file.read_text().splitlines()) for file in files), 150)


class LabFile(LabCase):
    ERRORS = [
        ("", 1, "must begin with `lab: 1`"),
        ("lab: 2\n", 1, "newer dlab"),
        ("lab: mine\n", 1, "`name:` has the lab's name"),
        ("lab: 1\n", 1, "needs a `name:`"),
        ("lab: 1\n\n# c\nname: My Lab\n", 4, "lower-case"),
        (HEAD + "name: other\n", 3, "already on line 2"),
        (HEAD + "titel: x\n", 3, "unknown key"),
        (HEAD + "points: 3\n", 3, "belongs under `test:`"),
        (HEAD + "include: solution/python\n", 3, "students cannot get"),
        (HEAD + "include: data/../wrong\n", 3, "students cannot get"),
        (HEAD + "request: put {a: float} -> put_ok\n", 3, "expected a type"),
        (HEAD + "request: put {a: int, a: int} -> put_ok\n", 3, "twice"),
        (HEAD + "request: put -> done\n", 3, "put_ok"),
        (HEAD + "request: put -> put_ok\nerror: 13 crashed\n", 4, "outcome unknown"),
        (HEAD + "request: read -> read_ok\n" + PART + TEST, 5, "register needs the request"),
        (HEAD + TEST, 3, "part above it"),
        (HEAD + PART, 3, "needs a `test:`"),
        (HEAD + "part: one\n" + TEST, 3, "needs a `grader:`"),
        (HEAD + "part: one\nworkload: registers\n" + TEST, 4, "is not one of"),
        (HEAD + PART + "checker: kv\n" + TEST, 5, "needs the request"),
        (HEAD + "part: one\nworkload: txn-list-append\nisolation: strong\n" + TEST, 5, "strong"),
        (HEAD + PART + "test: calm\n", 5, "needs `points:`"),
        (HEAD + PART + "test: calm\npoints: 60\n", 6, "add up to 60"),
        (HEAD + PART + "nodes: 0\n" + TEST, 5, "from 1 to 25"),
        (HEAD + PART + TEST + "runs: 5\n", 7, "only `test: storm`"),
        (HEAD + PART + TEST + "duration: 5\n", 7, "5"),
        (HEAD + PART + TEST + "config: {\u201ca\u201d: 1}\n", 7, "straight quotes"),
        (HEAD + PART + TEST + "faults: 1s kill n7\n", 7, "n7"),
        (HEAD + PART + TEST + "faults: kill n1 after read\n", 7, "after COUNT TYPE"),
    ]

    def test_errors_name_their_line(self):
        for text, line, words in self.ERRORS:
            with self.subTest(text):
                self.write("labs/mine/lab.txt", text)
                said = self.dlab("check-lab", "mine", status=2)
                self.assertIn(f"labs/mine/lab.txt:{line}: ", said)
                self.assertIn(words, said)

    def test_a_broken_lab_does_not_stop_other_commands(self):
        self.write("labs/mine/lab.txt", HEAD)
        self.assertIn("ignoring a lab: labs/mine/lab.txt:1", self.dlab("list", "echo"))

    def test_the_manuals_lab_as_windows_saves_it(self):
        text = example("own-lab.md", "lab: 1")
        listings = set()
        windows = text.replace("\n", "\r\n").replace(": ", ":\t")
        for saved in text.encode(), windows.encode("utf-8-sig"), windows.encode("utf-16"):
            self.write("labs/register/lab.txt", saved)
            listings.add(self.dlab("list", "register", "--json"))
        listing, = listings
        self.assertEqual([test["points"] for test in json.loads(listing)["labs"][0]["tests"]], [40, 30, 30])

    def test_reading_a_lab_runs_no_program(self):
        self.write("labs/mine/lab.txt", GRADED.format("touch ran"))
        self.dlab("list", "mine")
        self.assertFalse((self.work / "labs/mine/ran").exists())


def shell_grader(**replies):
    """A correct grader in sh, except for the commands given for some message types."""
    batch = json.dumps({"type": "draw_ok", "requests": [{"type": "generate"}] * 8})
    commands = {"begin": says(type="begin_ok"), "draw": f"echo {shlex.quote(batch)}",
                "check": says(type="check_ok", verdict="pass"), **replies}
    cases = "".join(f"""'{{"type":"{kind}"'*) {command};;\n""" for kind, command in commands.items())
    return f"echo $$ >> pids\nwhile read -r line; do case $line in\n{cases}esac; done\n"


def says(**reply):
    return "echo " + shlex.quote(json.dumps(reply))


def draws(request):
    return says(type="draw_ok", requests=[request] * 8)


def fails(**fields):
    return says(**{"type": "check_ok", "verdict": "fail", "rule": "r", "expected": "e", "seen": "s", **fields})


def is_running(pid):
    try:
        return Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2][0] != "Z"
    except OSError:
        return False


class Graders(LabCase):
    FAILURES = [
        ({"begin": "echo broken >&2; exit 7"}, "exited with status 7. Its stderr ends with:\n    broken"),
        ({"check": "kill -9 $$"}, "killed by signal 9"),
        ({"check": "exit 0"}, "exited with status 0"),
        ({"draw": "echo hello"}, 'of the type draw_ok: "hello"'),
        ({"draw": says(type="begin_ok")}, "of the type draw_ok"),
        ({"begin": """printf '{"type":"begin_ok"}\\n{"type":"begin_ok"}\\n'"""}, "more than one line"),
        ({"check": "cat /dev/zero"}, "a line of more than 4 MiB"),
        ({"draw": says(type="draw_ok", requests=[])}, "a list of 8 requests"),
        ({"draw": draws({"type": "other"})}, "one of the lab's requests"),
        ({"draw": draws({"type": "generate", "msg_id": 1})}, "does not list"),
        ({"begin": says(type="begin_ok", follow_up=True), "follow_up": says(type="follow_up_ok", after_ms=-1)},
         "after_ms"),
        ({"check": says(type="check_ok", verdict=True)}, 'must be "pass" or "fail"'),
        ({"check": says(type="check_ok", verdict="pass", measures={"a": "b"})}, "must be a number"),
        ({"check": fails(rule="")}, '"rule"'),
        ({"check": fails(kind="bad")}, '"kind"'),
        ({"check": fails(operations=[99])}, "not in the history"),
        ({"check": fails(lesson_rule="one")}, '"lesson_rule"'),
        ({"check": fails(subject={"kind": "key"})}, '"name"'),
        ({"check": fails(claims=[{"operation": 0}])}, '"says"'),
        ({"check": fails(seen="PID").replace("PID", "'$$'")}, "replied differently to `check`"),
    ]

    def lab(self, source, command="sh grader"):
        self.write("labs/mine/lab.txt", GRADED.format(command))
        self.write("labs/mine/grader", source)

    def error(self, *options):
        run = self.runs("mine", *options, node=IDS, status=3)[-1]
        self.assertEqual(run["verdict"], "error")
        self.assertIn(NO_VERDICT, run["error"])
        return run["error"]

    def pids(self):
        return (self.work / "labs/mine/pids").read_text().split()

    def test_a_grader_in_another_language_passes_and_fails_runs(self):
        self.lab(shell_grader())
        self.runs("mine", "--seeds", "6", "-j", "1", node=IDS)
        self.assertEqual(len(self.pids()), 2, "one process serves the runs, and a second one audits it")
        self.lab(shell_grader(check=fails(operations=[0], kind="liveness")))
        run, = self.runs("mine", node=IDS, status=1)
        self.assertEqual((run["rule"], run["kind"], len(run["evidence"])), ("r", "liveness", 2))
        self.assertFalse(any(map(is_running, self.pids())))

    def test_each_failure_gives_no_verdict(self):
        for replies, words in self.FAILURES:
            with self.subTest(words):
                self.lab(shell_grader(**replies))
                self.assertIn(words, self.error())

    def test_a_missing_program(self):
        self.lab("", "./nothing")
        self.assertIn("could not start", self.error())

    def test_a_hanging_grader_is_killed_with_its_children_in_every_worker(self):
        self.lab(shell_grader(check="sleep 1000 & echo $! >> pids; wait"), "sh grader\ngrader-timeout: 500ms")
        self.assertIn("ran out of time", self.error("--seeds", "2", "-j", "2"))
        self.assertFalse(any(map(is_running, self.pids())))

    def python(self, body, before=""):
        self.lab(f"from dlab_grader import *\n{before}\nclass Mine(Grader):\n"
                 f"    def request(self, draw): return {{'type': 'generate'}}\n    {body}\nrun(Mine)\n",
                 "python3 grader")

    def test_an_exception_in_python(self):
        self.python("def check(self, history): print('noise'); 1 / 0")
        self.assertIn("ZeroDivisionError", self.error())
        self.python("def check(self, history): return False")
        self.assertIn("raise Violation", self.error())

    def test_a_violation_has_a_rule_a_subject_and_claims(self):
        self.python("def check(self, history): raise Violation('r', 'e', 's', lesson_rule=2, subject=('id', 1), "
                    "claims=[Claim(history[1], 'issued it again', wrong=True), Claim(history[0], 'issued it')])")
        finding = self.runs("mine", node=IDS, status=1)[0]["explanation"]["finding"]
        self.assertEqual((finding["lesson_rule"], finding["subject"]["name"]), (2, "1"))
        self.assertEqual([(one["node"], one["says"], one["wrong"]) for one in finding["claims"]],
                         [("n1", "issued it", False), ("n1", "issued it again", True)])

    def test_a_part_names_the_rule_of_its_checker(self):
        self.write("labs/mine/lab.txt", HEAD + "part: one\nworkload: unique-ids\nrule: 3\n" + TEST)
        self.assertEqual(self.runs("mine", node=IDS, status=1)[0]["explanation"]["finding"]["lesson_rule"], 3)
        finding = self.runs("mine", node=["true"], status=1)[0]["explanation"]["finding"]
        self.assertEqual((finding.get("lesson_rule"), finding["property"]), (None, "protocol"))

    def test_state_between_runs_is_not_blamed_on_the_node(self):
        self.python("def check(self, history):\n        seen.append(1)\n"
                    "        if len(seen) > 1: raise Violation('r', 'e', 's')", "seen = []")
        self.assertIn("must keep no state", self.error("--seeds", "2", "-j", "1"))

    def test_the_callers_folder_and_environment_cannot_replace_the_library(self):
        self.python("def check(self, history): pass")
        self.write("dlab_grader.py", "raise SystemExit(9)")
        self.runs("mine", node=IDS, PYTHONPATH=os.fspath(self.work))

    def test_follow_ups_see_the_reply(self):
        self.python("def follow_up(self, op):\n"
                    "        return FollowUp({'type': 'generate'}, 5) if op.reply['id'] == op.id + 1 else None\n"
                    "    def check(self, history): self.measures['operations'] = len(history)")
        run, = self.runs("mine", node=IDS)
        self.assertEqual(run["measures"][0]["value"], 4)

    def test_odd_replies_are_normalized_or_fail_the_node(self):
        self.python("def check(self, history): assert all(op.reply == {'type': 'generate_ok', 'id': 1} and "
                    "type(op.reply['id']) is int for op in history)")
        for fields, status in ('"id":1.0,"more":2', 0), ('"id":"one"', 1), ('"other":1', 1):
            self.runs("mine", node=[*IDS[:2], fields], status=status)


if __name__ == "__main__":
    main()
