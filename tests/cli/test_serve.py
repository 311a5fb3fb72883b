#!/usr/bin/env python3
"""`dlab run --serve` as its clients and its user see it. test_live_paths.py has the basics, and labs/served.py
tries every lab."""
import contextlib
import json
import re
import select
import signal
import socket

from harness import DLAB, ROOT, main
from learner_fixtures import LearnerTest
from serving import WAIT_S, Client, Server, curl, read_reply
from tmux_terminal import Terminal

PENDING_LIMIT = 160
OWN_NODE = f"""import sys
sys.path.insert(0, "{ROOT}/core/sdk/python")
import dlab
node = dlab.Node()
node.on("shout", lambda msg: node.reply(msg, dict(type="shout_ok", text=msg["body"]["text"].upper(), big=2 ** 70)))
node.on("fail", lambda msg: node.reply_error(msg, msg["body"]["code"], "as requested"))
node.run()
"""


class ServeTest(LearnerTest):
    def serve(self, lab, *words, fabric="sim", **options):
        server = Server(self.folder, lab, "--fabric", fabric, "--store", "run.db", *words, **options)
        self.addCleanup(server.stop)
        return server

    def refused(self, reply, status, text):
        self.assertEqual(reply.status, status, reply)
        self.assertIn(text, reply.body["text"])

    def hold(self, resource):
        self.addCleanup(resource.close)
        return resource


class Requests(ServeTest):
    def test_the_manuals_commands(self):
        server = self.serve("raft-kv")
        page = (ROOT / "stages/manual/serving.md").read_text().replace("8400", str(server.port))
        examples = re.findall(r"^    (curl .*)\n(?:    (\{.*))?", page, re.M)
        self.assertTrue(examples)
        for command, shown in examples:
            reply = curl(command)
            self.assertEqual((reply.status, reply.body[:len(shown)]), (200, shown), command)

    def test_a_write_with_an_unknown_outcome_is_not_repeated(self):
        server = self.serve("raft-kv")
        server.post("/write", key="x", value=5)
        server.type("pause leader")
        reply = server.post("/write", key="x", value=6)
        self.assertEqual((reply.status, reply.body["outcome"]), (504, "unknown"))
        self.assertEqual(server.post("/read", key="x").body["value"], 5)

    def test_forms_follow_the_table(self):
        server = self.serve("lsm")
        for sent, stored in ("5", "5"), ("a+b%26%C3%A9", "a b&é"), ("100%", "100%"), ("", ""), ("x=y\r\n", "x=y"):
            self.assertEqual(server.request("POST", "/put", f"key=1&value={sent}").status, 200)
            self.assertEqual(server.request("GET", "/get?key=1").body["value"], stored)
        self.assertEqual(server.request("POST", "/put", "key=1&value").status, 200)
        self.assertEqual(server.request("GET", f"http://localhost:{server.port}/get?key=1").body["value"], "")
        self.assertEqual(server.request("POST", "/get", '\ufeff {"key": 1}\r\n'.encode()).status, 200)
        for body, text in (("key=x&value=a", "key has the wrong type"), ("key=1", "value is missing"),
                           ("=1", "NAME=VALUE"), ("[1]", "JSON object"), ('{"key": ', "not valid JSON"),
                           ("key=1&key=2", "twice"), ("key=1&value=%ff", "UTF-8"), ("key=1&value=%00", "UTF-8")):
            self.refused(server.request("POST", "/put", body), 400, text)
        self.refused(server.request("GET", "/put?key=1&value=a"), 405, "POST")
        self.refused(server.request("GET", "/gte?key=1"), 404, "lsm has no request gte")
        self.assertIn("put {key:int value:text}", server.request("GET", "/").body)

    def test_the_learners_own_types_and_errors(self):
        (self.folder / "node.py").write_text(OWN_NODE)
        server = self.serve("echo", "--", "python3", "node.py", fabric="proc")
        self.assertEqual(server.post("/shout", text="hi").body, {"type": "shout_ok", "text": "HI", "big": 2 ** 70})
        statuses = {0: 504, 10: 404, 11: 503, 12: 400, 13: 504, 14: 503, 20: 404, 22: 409, 30: 409, 1000: 409}
        self.assertEqual({code: server.post("/fail", code=code).status for code in statuses}, statuses)

    def test_the_printed_command_counts_the_whole_input(self):
        (self.folder / "book.txt").write_text("word " * 25000)  # more pages than the demo has
        server = self.serve("mapreduce", "--input", "book.txt")
        self.assertEqual(json.loads(curl(server.commands[0]).body)["words"], {"word": 25000})

    def test_an_instructors_lab(self):
        self.dlab("new-lab tickets")
        server = self.serve("tickets")
        self.assertEqual([curl(command).status for command in server.commands], [200, 200], server.output)

    def test_text_stays_text_and_the_run_can_be_repeated(self):
        server = self.serve("echo")
        for text in "a\nkill n1", '"}\nquit', "\x1b[2J\x9b\u202e", "$leader # \\", "é😀":
            self.assertEqual(server.post("/n1/echo", echo=text).body["echo"], text)
        self.assertIn("saved the scenario", server.type("save a.scenario"))
        self.assertEqual(server.stop(), 0)
        self.assertNotRegex(server.output, "[\x1b\x9b\u202e]")
        self.dlab("demo a.scenario")
        self.dlab(f"run --from run.db --store fork.db -- python3 {ROOT}/solutions/echo/python/echo.py", typed="go 10\n")
        events = "SELECT t, src, dst, text FROM events WHERE text LIKE '%echo%'"
        self.assertEqual(self.sql("run.db", events), self.sql("fork.db", events))


class Safety(ServeTest):
    def test_a_codespace_forwards_the_port(self):
        """GitHub documents the variables and the address. Users have seen its proxy rewrite either header."""
        variables = {"CODESPACE_NAME": "my-space", "GITHUB_CODESPACES_PORT_FORWARDING_DOMAIN": "app.github.dev"}
        with Server(self.folder, "echo", env=variables) as server:
            def status(host, origin):
                headers = {"Host": host, "Origin": origin, "X-Forwarded-Host": public, "X-Forwarded-Proto": "https"}
                return server.request("POST", "/echo", "echo=1", headers).status

            public, local = f"my-space-{server.port}.app.github.dev", f"localhost:{server.port}"
            self.assertIn(f"https://{public}\n", server.output)
            for host in public, local:
                for origin in f"https://{public}", f"http://{local}", f"https://{local}":
                    self.assertEqual(status(host, origin), 200, (host, origin))
            for other in f"not-{public}", "my-space-1.app.github.dev", f"{public}.other.invalid":
                for host in public, local, other:
                    self.assertEqual(status(host, f"https://{other}"), 403, (host, other))

    def test_size_limit(self):
        server = self.serve("echo")
        self.assertEqual(server.post("/echo", echo="x" * 29800).status, 200)
        for size in 30000, 1000000, 30000000:
            self.refused(server.post("/echo", echo="x" * size), 413, "at most 29900 bytes")
        self.refused(server.request("POST", "/echo", iter([b"x" * 60000] * 3)), 413, "at most")
        self.refused(server.request("POST", "/echo", headers={"Content-Length": 10 ** 10}), 413, "at most")

    def test_stalled_clients_keep_nobody_out(self):
        server = self.serve("echo", fabric="proc", prefix=["prlimit", "--nofile=200"])
        for number in range(300):
            stalled = self.hold(socket.create_connection(("127.0.0.1", server.port)))
            stalled.sendall(b"POST /echo HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9\r\n\r\necho"[:number % 70])
        server.type("kill n1", "start n1")
        self.assertEqual(server.post("/n2/echo", echo=1).status, 200)


class Lifetime(ServeTest):
    def test_a_port_that_is_in_use(self):
        port = self.hold(socket.create_server(("127.0.0.1", 0))).getsockname()[1]
        self.assertIn("with --port", self.dlab(f"run echo --serve --port {port}", status=3))

    def test_it_outlives_its_input_and_answers_before_it_stops(self):
        for stop in signal.SIGINT, signal.SIGTERM:
            server = self.serve("echo", fabric="proc")
            server.type("pause n1")
            server.process.stdin.close()
            waiting = self.hold(server.begin("POST", "/n1/echo", "echo=1"))
            server.begin("POST", "/n1/echo", "echo=abandoned").close()
            self.assertEqual(server.post("/n2/echo", echo=2).status, 200)
            server.process.send_signal(stop)
            self.assertEqual(read_reply(waiting).status, 504)
            self.assertEqual(server.process.wait(WAIT_S), 0)
        self.assertIn("Serving on", self.dlab(f"run echo --serve --port {server.port}", typed="quit\n"))

    def test_it_serves_with_a_full_trace(self):
        server = self.serve("raft-kv", env={"DLAB_TRACE_LIMIT": "2000"})
        leader = server.post("/write", key="first", value=1).node
        follower = "n2" if leader == "n1" else "n1"
        server.type("go 10s", f"pause {follower}")
        server.wait("The trace is full")
        for number in range(40):  # enough text for several collections, while the follower's messages wait
            self.assertEqual(server.post("/write", key="k", value=f"{number}{'x' * 1000}").status, 200)
        server.type(f"resume {follower}", "go 2s", "crash leader", "go 2s")
        server.type("start all", "go 2s", "crash leader", "go 2s")
        self.assertEqual(server.post("/read", key="k").body["value"][:3], "39x")
        self.assertIn("read_ok value=1", server.type("leader read key=first"))
        self.assertEqual(server.stop(), 0)
        self.assertNotIn("Rule broken", server.output)
        self.assertEqual(self.sql("run.db", "SELECT seq FROM events WHERE text LIKE '%xxxx%'"), [])
        self.assertIn("incomplete from here on", self.dlab("replay run.db --all"))
        node = ROOT / "solutions/raft-kv/python/raft-kv.py"
        self.assertIn("trace was full", self.dlab(f"run --from run.db -- python3 {node}", status=2))

    def test_a_full_trace_stops_the_load(self):
        server = self.serve("echo", env={"DLAB_TRACE_LIMIT": "500"})
        self.assertIn("echo_ok", server.type("load on", "go 20s"))
        server.wait("The trace is full")
        server.type("go 2s")  # for the last replies
        self.assertNotRegex(server.type("go 2s"), "load on|echo_ok")


class Prompt(ServeTest):
    def start(self, *words):
        terminal = self.hold(Terminal(self.folder / "tmux"))
        terminal.start(self.folder, [DLAB, "run", *words, "-f", "sim", "--serve", "--port", "0"], 120, 80)
        terminal.wait("Serving on")
        return terminal

    def test_ctrl_d_stops_the_server(self):
        terminal = self.start("echo")
        terminal.press("C-d")
        terminal.wait("status=0")

    def test_a_check_that_old_data_stops_is_named_once(self):
        self.dlab("run kafka -f sim -n 3 --data kept", typed="go 1s\n")
        terminal = self.start("kafka", "-n", 3, "--data", "kept")
        self.assertEqual(terminal.screen().text.count("Stopped checking"), 1)
        terminal.press("quit", "Enter")
        terminal.wait("status=0")


class Dashboard(ServeTest):
    @contextlib.contextmanager
    def watch(self, lab, fabric):
        with contextlib.closing(Terminal(self.folder / "tmux")) as terminal:
            terminal.start(self.folder, [DLAB, "run", lab, "-f", fabric, "--serve", "--port", "0", "--watch"], 80, 24)
            screen = terminal.wait(r"Try: curl .*\n Try: curl ")
            for command in re.findall(r"Try: (.*)", terminal.settle().text):
                self.assertEqual(curl(command).status, 200)
            yield terminal, Client(re.search(r"localhost:(\d+)", screen.text)[1])
            terminal.press("Q", "Enter")
            terminal.wait("status=0")

    def test_requests_are_drawn_in_real_time(self):
        with self.watch("echo", "proc") as (terminal, client):
            client.post("/echo", echo="outside")
            terminal.press("2")
            terminal.wait("echo_ok.*outside")

    def test_clients_wait_during_a_pause_up_to_the_limit(self):
        with self.watch("echo", "sim") as (terminal, client):
            terminal.press("Space", ":go 1", "Enter")
            terminal.settle()
            waiting = [self.hold(client.begin("POST", "/echo", "echo=0"))]
            terminal.wait("A client is waiting")
            waiting += [self.hold(client.begin("POST", "/echo", f"echo={n}")) for n in range(1, PENDING_LIMIT)]
            terminal.wait(f"{PENDING_LIMIT} clients are waiting")
            self.refused(client.post("/echo", echo="excess"), 503, "too many pending")
            self.assertEqual(select.select([connection.sock for connection in waiting], [], [], 0)[0], [])
            terminal.press("Space")
            self.assertEqual([read_reply(each).body["echo"] for each in waiting], list(range(PENDING_LIMIT)))

    def test_undo_keeps_the_port_and_earlier_writes(self):
        with self.watch("raft-kv", "sim") as (terminal, client):
            client.post("/write", key="x", value=7)
            terminal.press(":crash all", "Enter")
            terminal.settle()
            self.refused(client.post("/read", key="x"), 503, "is down")
            terminal.press(":undo", "Enter")
            terminal.wait("Undone")
            waiting = self.hold(client.begin("GET", "/read?key=x"))
            terminal.wait("A client is waiting")
            terminal.press("Space")
            self.assertEqual(read_reply(waiting).body["value"], 7)


if __name__ == "__main__":
    main()
