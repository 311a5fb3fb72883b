#!/usr/bin/env python3
"""A quick pass through serving, live checks and experiments.

test_serve.py, test_live_checks.py and labs/experiments.py go further."""
import contextlib
import json
import sys

from harness import BUILD, DLAB, ROOT, main, run
from learner_fixtures import LearnerTest
from serving import Server, curl, read_reply

sys.path.insert(0, str(ROOT / "tests/labs"))
import experiments
import walk_files

READS_LOCALLY = ROOT / "tests/wrong/raft-kv/reads_locally.py"
SESSION_ECHO = ROOT / "tests/nodes/session_echo.py"
FORGETFUL = ROOT / "tests/labs/forgetful_node.py"


class ServedTest(LearnerTest):
    def serve(self, lab, *words):
        server = Server(self.folder, lab, "--fabric", "sim", "--store", "run.db", *words)
        self.addCleanup(server.stop)
        return server

    def refused(self, reply, status, text):
        self.assertEqual(reply.status, status, reply)
        self.assertIn(text, reply.body["text"])


class Serving(ServedTest):
    def test_a_value_survives_the_leader(self):
        server = self.serve("raft-kv")
        leader = server.post("/write", key="x", value=5).node
        follower = "n2" if leader == "n1" else "n1"
        self.refused(server.post(f"/{follower}/read", key="x"), 503, "not the leader")
        server.type("crash leader")
        self.refused(server.post(f"/{leader}/read", key="x"), 503, f"{leader} is down")
        self.assertEqual(server.request("GET", "/read?key=x")[:2], (200, {"type": "read_ok", "value": 5}))
        self.assertEqual(server.post("/read", key="y").status, 404)
        self.assertEqual(server.request("POST", "/cas", "key=x&from=4&to=6").status, 409)
        self.refused(server.post("/append_entries", term=99), 403, "between nodes")
        self.assertEqual(server.stop(), 0)
        self.assertNotIn("Rule broken", server.output)

    def test_only_local_clients_reach_a_node(self):
        server = self.serve("echo")
        hosts = "other.invalid", "localhost.other.invalid", "127.0.0.1.other.invalid", "localhost:80.other.invalid"
        origins = "null", "http://other.invalid", f"http://127.0.0.1:{server.port}.other.invalid"
        for name, values in {"Host": hosts, "Origin": origins, "Sec-Fetch-Site": ("cross-site", "same-site")}.items():
            for value in values:
                self.assertEqual(server.request("POST", "/echo", "echo=refused", {name: value}).status, 403, value)
        own_page = {"Host": "localhost:9000", "Origin": "http://localhost:9000"}
        self.assertEqual(server.request("POST", "/echo", "echo=accepted", own_page).status, 200)
        server.wait("accepted")
        self.assertNotIn("refused", server.output)
        with open("/proc/net/tcp") as sockets:
            self.assertIn(f"0100007F:{server.port:04X} 00000000:0000 0A", sockets.read())

    def test_only_client_requests_are_possible(self):
        server = self.serve("echo")
        for path, status in (("/init", 403), ("/timer", 403), ("/echo_ok", 403), ("/kill/n1", 404), ("/n9/echo", 404),
                             ("/lin-kv/read", 404), ("/../run.db", 404), ("/kill%20n1", 404), ("/n1/", 404),
                             ("/%ff/echo", 404), ("/" + "x" * 100, 404), ("/n1/kill", 404)):
            self.assertEqual(server.post(path).status, status, path)
        for fields in {"type": "init"}, {"in_reply_to": 1}, {"deep": json.loads("[" * 300 + "]" * 300)}:
            self.assertEqual(server.post("/echo", echo=1, **fields).status, 400)
        self.assertEqual(server.post("/n1/echo", echo=1, src="n2", msg_id=77).status, 200)
        server.wait(r'c0 +> n1 +echo echo=1 src="n2"')


class Sessions(ServedTest):
    """A store remembers only a session's last request. So a session may have only one request that is undecided."""

    def setUp(self):
        super().setUp()
        self.server = self.serve("raft-kv", "--", "python3", SESSION_ECHO)

    def begin_write(self, value, path="/n1/write", **fields):
        connection = self.server.begin("POST", path, json.dumps({"key": 1, "value": value, **fields}))
        self.addCleanup(connection.close)
        return connection

    def write(self, value, path="/n1/write", **fields):
        """Returns the session and the sequence number that the node has received."""
        return self.session_in(self.begin_write(value, path, **fields))

    def session_in(self, connection):
        with contextlib.closing(connection):
            body = read_reply(connection).body
        return body["session"], body["seq"]

    def test_a_session_continues_while_its_requests_are_executed(self):
        session, seq = self.write({})
        self.assertEqual(seq, 1)
        self.assertEqual(self.write({}, "/n2/write"), (session, 2))
        self.assertEqual(self.write({"code": 20}), (session, 3))
        self.assertEqual(self.write({"code": 22}), (session, 4))
        self.assertEqual(self.write({"only": "n3"}, "/write"), (session, 5))  # the retries keep the number
        self.assertEqual(self.write({}, session="mine", seq=9), ("mine", 9))
        self.assertEqual(self.write({}), (session, 6))
        self.server.stop()
        self.server = self.serve("raft-kv", "--", "python3", SESSION_ECHO)
        self.assertNotEqual(self.write({})[0], session)  # the nodes may have kept the data of the first run

    def test_a_session_ends_with_a_request_that_was_not_executed(self):
        used = [self.write({"code": code}) for code in (0, 13, 11, 12, 14)]
        used.append(self.write({}))
        self.assertEqual([seq for _, seq in used], [1] * len(used))
        self.assertEqual(len(set(used)), len(used))
        silent = self.begin_write("silent")
        self.server.wait("silent")
        self.server.type("go 6s")
        self.assertEqual(read_reply(silent).body["outcome"], "unknown")
        after = self.write({})
        self.assertEqual(after[1], 1)
        self.assertNotIn(after, used)
        self.assertEqual(self.server.output.count("silent"), 1)  # it was not sent again

    def test_concurrent_requests_have_different_sessions(self):
        def concurrent_writes():
            return dict(map(self.session_in, [self.begin_write({"group": 8}) for _ in range(8)]))

        first = concurrent_writes()
        self.assertEqual(list(first.values()), [1] * 8)
        self.assertEqual(concurrent_writes(), dict.fromkeys(first, 2))


class LiveChecks(ServedTest):
    def test_a_stale_read_is_named_and_can_be_saved(self):
        server = self.serve("raft-kv", "--", "python3", READS_LOCALLY)
        leader = server.post("/write", key="x", value="old").node
        server.type("isolate leader", "go 2s")
        for node in {"n1", "n2", "n3"} - {leader}:
            curl(f"curl localhost:{server.port}/{node}/write -d key=x -d value=new")
        self.assertIn("old", curl(f"curl localhost:{server.port}/{leader}/read -d key=x").body)
        server.wait(rf"Rule broken at .*{leader}.*[Ll]inearizab")
        server.type("save stale.scenario")
        self.assertRegex(self.dlab(f"test --scenario stale.scenario -- python3 {READS_LOCALLY}", status=1),
                         "[Ll]inearizab")

    def test_a_check_blames_only_the_node_that_forgets(self):
        typed = "n1 generate\nkill n1\nstart n1\ngo 100\nn1 generate\nstate\n"
        correct = self.dlab("run unique-ids --fabric sim", typed=typed)
        self.assertIn("\nChecking ", correct)
        self.assertNotRegex(correct, "Rule broken|Stopped checking")
        forgetful = self.dlab(f"run unique-ids --fabric sim -- python3 {FORGETFUL} unique-ids", typed=typed)
        self.assertRegex(forgetful, "Rule broken.*n1")


class Experiments(LearnerTest):
    def outcome(self, source, **env):
        """Plays the first experiment of `cap` with this node."""
        (self.work / "cap/cap.py").write_text(source)
        output = run(BUILD / "tests/labs/experiment_screens", "cap", 0, cwd=self.work,
                     env={**self.env, "DLAB": str(DLAB), **env})
        self.assertEqual(output.stderr, "")
        answered = " ".join(output.stdout.split("\f")[2].split())
        self.assertIn(experiments.experiments_of("cap")["primary"]["answer"][0], answered)
        return experiments.outcome_of(answered)

    def test_a_node_is_blamed_only_if_the_learner_kept_to_the_experiment(self):
        self.dlab("new . --lang python")
        starter, walk = walk_files.read("cap")
        self.assertEqual(self.outcome(walk["1-primary"]), experiments.CONFIRMED)
        self.assertEqual(self.outcome(starter), experiments.UNFINISHED)
        self.assertEqual(self.outcome(walk["1-primary"], TYPED="crash n1"), experiments.UNCHECKED)

    def test_the_plot_of_sends_begins_with_the_first_action(self):
        self.dlab("new . --lang python")
        node = ROOT / "solutions/exactly-once/python/exactly-once.py"
        output = run(BUILD / "tests/labs/experiment_screens", "exactly-once", 2, "--", sys.executable, node,
                     cwd=self.work, env={**self.env, "DLAB": str(DLAB), "TYPED": "go 2s"})
        self.assertRegex(output.stdout, r"(?m)^ +2\.0 s +4\.0 s +6\.0 s +8\.0 s *$")  # the action lasts 8 s


if __name__ == "__main__":
    main()
