#!/usr/bin/env python3
"""Scenario files as an instructor uses them: played, saved from a live run, and run as tests."""
import json
import os
import re
import textwrap

from harness import DLAB, ROOT, Case, main, run

MANUAL = (ROOT / "stages/manual/scenarios.md").read_text()
LOST_REPLIES = "scenario: 1\nlab: exactly-once\npoints: 7\nrate: 3\ncut n1 > nodes\ngo 1500\nheal\n"


def solution(lab):
    return ["--", "python3", next((ROOT / "solutions" / lab / "python").glob("*.py"))]


def wrong(name):
    return ["--", "python3", ROOT / "tests/wrong" / name]


def example(heading):
    return textwrap.dedent(re.search(rf"## {heading}\n\n((?:    .*\n|\n)+)", MANUAL)[1])


def messages(text):
    """The rows of a log that show a message, without their event numbers."""
    return [row.split(None, 1)[1] for row in text.splitlines() if re.match(r" *\d+ +\d+\.\d+ .*[→▶]", row)]


class Scenarios(Case):
    def setUp(self):
        super().setUp()
        self.env = {**os.environ, "LC_ALL": "C.UTF-8", "COLUMNS": "160", "PATH": f"{DLAB.parent}:{os.environ['PATH']}"}

    def write(self, name, text, encoding="utf-8"):
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(text.encode(encoding))
        return name

    def repeat(self, status, report):
        """Runs the command that a report prints, as a shell reads it."""
        return run("sh", "-c", re.search(r"repeat +(dlab test .*)", report)[1], status=status,
                   cwd=self.folder, env=self.env)

    def test_the_manual_s_demo_plays_from_a_windows_file(self):
        demo = re.search(r"^\$ cat crash.scenario\n(.*?)^\$ ", MANUAL, re.M | re.S)[1]
        out = self.dlab("demo", self.write("crash.scenario", demo.replace("\n", "\r\n"), "utf-16"))
        self.assertRegex(out, r"(?s)2 of 3: (n\d) is the leader.*> kill \1.*propose_ok.*The end")

    def test_a_failed_expectation_or_wait_names_its_line(self):
        start = "scenario: 1\nlab: echo\ncaption: a\ntimeout: 100ms\nn1 echo echo=hi\nexpect reply hi\n"
        for end, status, error in (("expect reply bye", 1, "7: `expect reply bye` failed"),
                                   ("wait up all\nwait error", 1, "8: `wait error` timed out"),
                                   ("kill n9", 2, "7: n9 is not a node")):
            self.assertIn(f"a.scenario:{error}", self.dlab("demo", self.write("a.scenario", start + end),
                                                           status=status))

    def test_a_demo_that_lacks_a_fault_stops_before_its_first_step(self):
        for lab, fault, fabric, reason in (("echo", "reset n1 n2", "sim", '"reset" acts on TCP'),
                                           ("echo", "slow all 1ms", "proc", '"slow" needs --fabric sim'),
                                           ("echo", "powerloss n1", "proc", "need --fabric sim"),
                                           ("echo", "lose n1 > n2", "docker", "needs --fabric sim or proc"),
                                           ("pbft", "lie n1", "docker", "needs --fabric sim or proc"),
                                           ("sockets", "isolate n1", "proc", "needs --fabric sim or docker")):
            with self.subTest(fault):
                self.write("a.scenario", f"scenario: 1\nlab: {lab}\nsockets: {'yes' if lab == 'sockets' else 'no'}\n"
                                         f"caption: The first words\ngo 10ms\ncaption: b\n{fault}\ngo 10ms\n")
                out = self.dlab("demo", "a.scenario", "--fabric", fabric, status=3)
                self.assertRegex(out, f"a.scenario:7: .*{reason}")
                self.assertNotIn("The first words", out)

    def test_conditions_on_throughput_and_queues(self):
        """One node, and 20 ms for each request and its reply."""
        start = "scenario: 1\nlab: echo\nnodes: 1\ncaption: a\nslow all 10ms\nload 8\ngo 1500ms\n"
        holding = "expect throughput 45\nexpect not throughput 55\nexpect queue n1 5\nexpect not queue all 9\n"
        self.dlab("demo", self.write("a.scenario", start + holding + "load off\nwait not queue n1 1\n"))
        for condition in "throughput 55", "queue n1 9":
            self.dlab("demo", self.write("a.scenario", f"{start}expect {condition}\n"), status=1)

    def test_a_run_that_cannot_start_is_reported_with_one_prefix(self):
        self.write("a.scenario", "scenario: 1\ncommand: ./missing\ncaption: a\ngo 10ms\n")
        out = self.dlab("demo", "a.scenario", status=None)
        self.assertRegex(out, r"(?m)^dlab: .*missing")
        self.assertNotRegex(out, r"dlab: dlab")

    def test_a_primary_is_a_leader(self):
        self.write("node.py", "import json, sys\nfor line in sys.stdin:\n    m = json.loads(line)\n"
                   "    role = 'primary' if m['dest'] == 'n2' else 'backup'\n"
                   "    ok = {'type': 'init_ok', 'in_reply_to': m['body']['msg_id']}\n"
                   "    for dest, body in ((m['src'], ok), ('dlab', {'type': 'state', 'role': role})):\n"
                   "        print(json.dumps({'src': m['dest'], 'dest': dest, 'body': body}), flush=True)\n")
        self.write("a.scenario", "scenario: 1\nnodes: 2\ncommand: python3 node.py\ncaption: a\nwait leader\n"
                   "expect leader n2\nexpect follower n1\nexpect not leader n1\n")
        self.dlab("demo", "a.scenario")

    def test_conditions_see_a_socket_server_s_replies(self):
        self.write("server.py", "import os, socket\nhost, port = os.environ['DLAB_LISTEN'].split(':')\n"
                   "server = socket.create_server((host, int(port)))\nwhile True:\n"
                   "    with server.accept()[0] as client:\n        client.sendall(client.recv(999).upper())\n")
        start = ("scenario: 1\nsockets: yes\nnodes: 1\ncommand: python3 server.py\ncaption: a\nexpect silence\n"
                 f'n1 a"é"b\nexpect reply A"é"B\nn1 {"x" * 60}end\nexpect reply XEND\nexpect not replies 2\n')
        for end, status in (("expect replies 1", 0), ("expect reply end", 1), ("expect silence", 1)):
            self.dlab("demo", self.write("a.scenario", start + end), status=status)

    def test_a_request_that_cannot_be_sent_is_reported(self):
        start = "scenario: 1\nlab: echo\n"
        request = "n1 echo echo=" + "x" * 62000
        refusal = "the request is too long: it has 62025 bytes as JSON, and the limit is 30000"
        self.assertIn(f"a.scenario:3: {refusal}", self.dlab("demo", self.write("a.scenario", start + request),
                                                            status=2))
        self.assertIn(refusal, self.dlab("run", "-f", "sim", *solution("echo"), status=2, typed=request))
        self.dlab("demo", self.write("a.scenario", f"{start}n1 echo echo={'x' * 29975}\nexpect reply xxx"))
        flood = self.write("a.scenario", start + "pause n1\n" + "send n1 echo echo=hi\n" * 181 + "go 1")
        self.assertIn("too many pending requests", self.dlab("demo", flood))

    def test_demos_tests_and_dlab_run_share_times_and_partitions(self):
        commands = "isolate n2\ngo 200us\nheal\nhalves n3\ngo 1.5ms\nbridge\ngo 1\nring\ngo 0.01s\n"
        scenario = self.write("a.scenario", "scenario: 1\nlab: echo\n" + commands)
        expected = [(0, "cut n2 > n1,n3"), (0, "cut n1,n3 > n2"), (200, "heal"), (200, "cut n3 > n1,n2"),
                    (200, "cut n1,n2 > n3"), (1700, "cut n2 > n3"), (1700, "cut n3 > n2"), (2700, "cut n3 > n1"),
                    (2700, "cut n1 > n2"), (2700, "cut n2 > n3")]
        for words in (["run", "-f", "sim", *solution("echo")], ["demo", scenario],
                      ["test", "--scenario", scenario, *solution("echo")]):
            self.dlab(*words, typed=commands + "request n1 echo echo=hi\n" if words[0] == "run" else "")
            events = map(json.loads, self.dlab("export", "--as", "json").splitlines())
            faults = [(event["t_ns"] // 1000, event["text"]) for event in events if event.get("kind") == "fault"]
            self.assertEqual([(us - faults[0][0], text) for us, text in faults[:len(expected)]], expected, words[0])

    def test_a_saved_run_plays_the_same_messages(self):
        typed = ('go 37\nsend n1 say text="$A # 1"\ngo 3\ncut n1 | n2 n3\nkil n1\nkill n9\n'
                 "send n2 say text=b\ngo 111\nheal\ngo 400\nsave my talks/a.scenario\nsave my talks/a.scenario\n")
        live = self.dlab("run", "-f", "sim", "-n", "4", "--seed", "5", "--store", "live.db", *solution("chat"),
                         status=2, typed=typed)
        self.assertIn("already exists", live)
        self.dlab("demo", "my talks/a.scenario")
        logs = [messages(self.dlab("replay", *run)) for run in (["live.db"], [])]
        self.assertGreater(len(logs[0]), 10)
        self.assertEqual(*logs)

    def test_clock_and_disk_faults_are_played_but_not_demanded(self):
        self.write("a.scenario", "scenario: 1\nlab: echo\nskew n1 +5s\npowerloss n2\ngo 10\nexpect not up n2\n")
        self.assertEqual(self.dlab("demo", "a.scenario").count("skew n1"), 2)
        self.assertIn("a.scenario:3: the lesson of echo does not ask", self.dlab("test", "--scenario", "a.scenario",
                                                                                 status=2))

    def test_a_new_demo_needs_only_its_own_file(self):
        self.env["DLAB_HOME"] = str(self.folder)
        self.write("stages/09-x/new/hello.scenario",
                   "scenario: 1\nsummary: says hello\nnode: own.py\nn1 echo echo=hi\nexpect reply hi")
        self.write("stages/09-x/new/own.py",
                   f"import os\nos.execvp('python3', ['python3', {str(solution('echo')[2])!r}])\n")
        self.assertRegex(self.dlab("demo"), "hello +says hello")
        self.assertIn("The end", self.dlab("demo", "hello"))

    def test_the_manual_s_test_crashes_two_leaders(self):
        self.write("exam.scenario", example("A test").replace("rate: 40", "rate: 5").replace("10s", "6s"))
        self.assertIn("15 of 15 points", self.dlab("test", "--scenario", "exam.scenario", *solution("raft-kv")))
        self.assertNotIn("leader was reported", self.dlab("replay"))

    def test_a_test_crashes_the_node_that_leads(self):
        self.write("a.scenario", "scenario: 1\nlab: raft\nwait leader\npause $R\ncrash leader\ngo 10\n")
        self.dlab("test", "--scenario", "a.scenario", "--seed", "2", *solution("raft"))
        events = [json.loads(line) for line in self.dlab("export", "--as", "json").splitlines()]
        nodes = {kind: {e["src"] for e in events if e.get("kind") == kind} for kind in ("pause", "kill")}
        self.assertEqual((len(nodes["kill"]), nodes["kill"] & nodes["pause"]), (1, set()))
        self.assertNotIn("fits no node", self.dlab("replay"))

    def test_a_correct_node_passes_while_all_nodes_are_down(self):
        for lab in ("raft", "echo"):
            self.write("a.scenario", f"scenario: 1\nlab: {lab}\nkill *\n")
            self.assertIn("10 of 10 points", self.dlab("test", "--scenario", "a.scenario", *solution(lab)))

    def test_a_wrong_node_fails_and_the_report_repeats_it(self):
        self.write("lost replies.scenario", LOST_REPLIES)
        words = ["test", "--scenario", "lost replies.scenario", "--json", "out.json"]
        self.dlab(*words, *solution("exactly-once"))
        test, = json.loads((self.folder / "out.json").read_text())["tests"]
        self.assertEqual((test["id"], test["points"], test["passed"]), ("lost-replies", 7, True))
        report = self.dlab(*words, *wrong("exactly-once/retry_without_key.py"), status=1)
        self.assertIn(re.search(r"seen .*", report)[0], self.repeat(1, report))
        self.assertIn("is for the lab exactly-once, not raft", self.dlab(*words, "raft", *solution("raft"), status=2))

    def test_a_stored_run_repeats_and_shrinks(self):
        self.write("lost replies.scenario", LOST_REPLIES)
        node = wrong("exactly-once/retry_without_key.py")
        report = self.dlab("test", "--scenario", "lost replies.scenario", *node, status=1)
        self.assertIn(re.search(r"seen .*", report)[0], self.repeat(1, self.dlab("replay")))
        run = re.search(r"dlab replay (\S+)", report)[1]
        self.repeat(1, self.dlab("shrink", run))
        (self.folder / "lost replies.scenario").unlink()
        self.assertIn("same", self.dlab("replay", "--again", run))


if __name__ == "__main__":
    main()
