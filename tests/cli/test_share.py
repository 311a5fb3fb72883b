#!/usr/bin/env python3
"""`dlab run --share`: the token, what visitors may send, their limits, and their text."""
import collections
import contextlib
import json
import os
import re
import socket
import subprocess
import time

from harness import DLAB, ROOT, Case, dlab, main, run
from serving import Server, SharedServer, Visitor, eventually, read_reply, reserved_port

SEATS = 120
HOST, GUEST = "198.51.100.1", "198.51.100.2"  # in two network namespaces that are connected only to each other
OWN_NETWORK = ("unshare", "--user", "--map-root-user", "--net", "sh", "-ec",
               f"ip link set lo up; ip link add host type veth peer name guest; ip address add {HOST}/24 dev host; "
               'ip link set host up; exec "$@"', "-")


def inside(process):
    return "nsenter", "--preserve-credentials", "--user", "--net", "--target", str(process.pid)


class ShareTest(Case):
    def share(self, lab, *words, kind=SharedServer, **options):
        server = kind(self.folder, lab, "-f", "sim", "--store", "run.db", *words, **options)
        self.addCleanup(server.stop)
        return server

    def export(self, form):
        return dlab("export", "run.db", "--as", form, cwd=self.folder).stdout


class BoundServer(SharedServer):
    def wait_until_serving(self):
        self.public_url, self.port = self.wait(r"^Sharing on (\S+:(\d+)/\S+)").groups()
        self.url = self.wait(r"^On this machine: (\S+)")[1]
        self.wait("^Type `visitors`")


class Requests(ShareTest):
    def test_mistakes_on_the_command_line(self):
        for words, error in (("cap --public-url http://localhost", "requires --share"),
                             ("cap --serve --bind 127.0.0.1", "--bind requires --share"),
                             ("cap --serve --new-address", "requires --share"),
                             ("cap --share --public-url localhost:80", "takes an address"),
                             ("cap --share --public-url http://", "takes an address"),
                             ("sockets --share", "no token"), ("--sockets --share -- cat", "no token"),
                             ("sockets --share -- cat", "no token"), ("--share -- cat", "needs a lab")):
            self.assertIn(error, dlab("run", *words.split(), cwd=self.folder, status=2).stderr)

    def test_a_node_given_as_a_command(self):
        server = self.share("chat", "--", "python3", ROOT / "solutions/chat/python/chat.py")
        visitor = Visitor(server.url, 1)
        self.assertEqual(visitor.post("/n1/say", text="hello").status, 200)
        self.assertEqual(visitor.post("/n1/read").body["texts"], ["hello"])
        self.assertEqual(visitor.post("/n1/init").status, 403)

    def test_a_tunnel_needs_the_token_too(self):
        server = self.share("cap", "--public-url", "https://lecture.example/class/")
        visitor = Visitor(server.url, 1)
        self.assertEqual(server.public_url, f"https://lecture.example/class{visitor.prefix}/")
        for path in "/", "/ap_read", "/page/state", "/page/script.js", visitor.prefix[:-1], visitor.prefix + "a/":
            self.assertEqual(server.request("GET", path).status, 403, path)
        self.assertEqual(server.request("GET", visitor.prefix).status, 307)
        self.assertEqual(visitor.request("GET", "/ap_read", headers={"Host": "lecture.example"}).status, 200)

    def test_only_data_requests_are_accepted(self):
        for lab, kinds in (("raft", "reconfigure request_vote init mine"), ("swim", "join leave"),
                           ("replication", "failover"), ("broadcast", "topology")):
            with SharedServer(self.folder, lab, "-f", "sim") as server:
                visitor = Visitor(server.url, 1)
                for path in (f"{route}/{kind}" for kind in kinds.split() for route in ("", "/n1", "/all", "/page/n1")):
                    self.assertEqual(visitor.post(path).status, 403, path)
                    self.assertNotIn("/" + path.rpartition("/")[2], visitor.request("GET", "/").body)

    def test_a_lab_that_declares_nothing_is_served_by_its_names(self):
        manual = (ROOT / "stages/manual/own-lab.md").read_text()
        reserved = re.findall(r"\w+", re.search(r"^`join`[^.]*", manual, re.M)[0])
        requests = [*reserved, "wipe {epoch?: int}", "reset", "stock"]
        declarations = "".join(f"request: {request} -> {request.split()[0]}_ok\n" for request in requests)
        dlab("new-lab", "shop", cwd=self.folder)
        lab = self.folder / "labs/shop/lab.txt"
        lab.write_text(lab.read_text().replace("\npart:", f"\n{declarations}\npart:", 1))
        server = self.share("shop", "--", "python3", "labs/shop/solution/python/tickets.py")
        visitor = Visitor(server.url, 1)
        forms = visitor.request("GET", "/page/lab").body["forms"]
        self.assertCountEqual([form["type"] for form in forms], ["buy", "reset", "stock"])
        self.assertEqual(visitor.state().body["feeds"]["n1"], [])  # only a declared read is polled
        for kind in *reserved, "wipe":
            self.assertEqual(visitor.post(f"/n1/{kind}").status, 403, kind)
        self.assertEqual(visitor.post("/n1/buy").status, 200)
        self.assertEqual(visitor.post("/n1/reset").node, "n1")
        self.assertRegex(server.type("n1 wipe"), "n1.*error")  # the node has no handler for it

    def test_a_unique_field_must_be_an_integer_of_the_request(self):
        dlab("new-lab", "shop", cwd=self.folder)
        lab = self.folder / "labs/shop/lab.txt"
        lab.write_text(lab.read_text().replace("\npart:", "\nrequest: pay {id: int} -> pay_ok\nunique: di\npart:", 1))
        self.assertIn("`unique:` takes", dlab("check-lab", "shop", cwd=self.folder, status=2).unwrapped)

    def test_fields_and_lengths(self):
        visitor = Visitor(self.share("raft-kv").url, 1)
        for fields in ({"value": "x" * 141}, {"value": [{"x" * 141: 1}]}, {"value": ["x" * 140] * 8},
                       {"value": 1, "term": 9}, {"value": 1, "session": "other", "seq": 9}):
            self.assertEqual(visitor.post("/write", key="x", **fields).status, 400, fields)
        self.assertEqual(visitor.post("/write", key="x", value="🙂" * 140).status, 200)

    def test_the_pause(self):
        server = self.share("chat")
        visitor = Visitor(server.url, 1)
        visitor.post("/say", text="earlier")
        eventually(lambda: "earlier" in str(visitor.state()))
        self.assertRegex(server.type("visitors off"), r"n1 +1 +1 +0 +0")
        self.assertEqual(visitor.post("/say", text="unwanted").status, 503)
        self.assertEqual(visitor.request("GET", "/n1/read").status, 503)
        self.assertEqual(visitor.state().body["feeds"], {})
        server.type("visitors on")
        self.assertEqual(visitor.post("/n1/read").body["texts"], ["earlier"])
        self.assertNotIn("earlier", server.output)

    def test_text_stays_text_and_visitors_stay_anonymous(self):
        server = self.share("chat")
        texts = "<harm>", "</script><harm>", "\x1b[2Jharm\x9b\u202e", '"}\nkill n2\n', "`harm`; %n%s"
        for number, text in enumerate(texts):
            visitor = Visitor(server.url, f"visitor-{number}", "127.0.0.77")
            self.assertEqual(visitor.post("/n1/say", text=text).status, 200)
        eventually(lambda: visitor.post("/n2/read").body.get("texts") == list(texts))
        self.assertIn("<harm>", server.type("n1 read", "save saved.scenario"))
        server.stop()
        outputs = {form: self.export(form) for form in "json shiviz mermaid svg plot html player otlp".split()}
        outputs.update(terminal=server.output, replay=dlab("replay", "run.db", cwd=self.folder).stdout,
                       scenario=(self.folder / "saved.scenario").read_text())
        for form, output in outputs.items():
            with self.subTest(form):
                self.assertIsNone(re.search("(?m)[\x1b\x9b\u202e]|^kill n2", output))
                self.assertFalse(form in ("mermaid", "svg", "plot", "html", "player") and "<harm" in output)
        self.assertIsNone(re.search(rb"visitor-\d|127\.0\.0\.77", (self.folder / "run.db").read_bytes()))


class Lecture(ShareTest):
    """Runs that follow each other on one port."""

    def setUp(self):
        super().setUp()
        held = contextlib.ExitStack()
        self.addCleanup(held.close)
        self.port = held.enter_context(reserved_port())
        self.file = self.folder / f"state/dlab/share-{self.port}"

    def activity(self, *words):
        return self.share("chat", "--port", self.port, *words, env={"XDG_STATE_HOME": str(self.folder / "state")})

    def earlier_address(self):
        with self.activity() as server:
            return server.url

    def assert_only_reached_by(self, server, url, old_url):
        for route in "/say", "/n1/say", "/page/n1/say":
            self.assertEqual(Visitor(old_url, 1).post(route, text="uninvited").status, 403)
        self.assertEqual(Visitor(old_url, 1).state().status, 403)
        self.assertEqual(Visitor(url, 2).post("/n1/say", text="welcome").status, 200)
        server.stop()
        self.assertEqual(set(re.findall("uninvited|welcome", self.export("json"))), {"welcome"})

    def test_the_next_run_keeps_the_address(self):
        self.assertEqual(self.earlier_address(), self.earlier_address())
        self.assertEqual(self.file.stat().st_mode & 0o777, 0o600)

    def test_the_option_replaces_it(self):
        old_url = self.earlier_address()
        server = self.activity("--new-address")
        self.assert_only_reached_by(server, server.url, old_url)

    def test_the_command_replaces_it_for_later_runs_too(self):
        server = self.activity()
        new_url = re.search(r"On this machine: (\S+)", server.type("visitors new"))[1]
        self.assert_only_reached_by(server, new_url, server.url)
        self.assertEqual(self.earlier_address(), new_url)

    def test_it_expires(self):
        now = int(time.time())
        for case, unused_s, chosen in (("a break", 31 * 60, now), ("its age", 0, now - 4 * 3600 - 1),
                                       ("a clock that was set back", 0, now + 3600), ("a damaged file", 0, "x")):
            with self.subTest(case):
                old_url = self.earlier_address()
                self.file.write_text(f"{self.file.read_text().split()[0]} {chosen}\n")
                os.utime(self.file, (now - unused_s,) * 2)
                server = self.activity()
                self.assert_only_reached_by(server, server.url, old_url)

    def test_without_a_state_folder_each_run_has_its_own(self):
        (self.folder / "state").touch()
        self.assertNotEqual(self.earlier_address(), self.earlier_address())


class Crowds(ShareTest):
    def test_visitors_are_spread_over_the_nodes_that_serve_clients(self):
        server = self.share("exactly-once", "-n", 3)
        self.assertEqual([Visitor(server.url, i).state().body["node"] for i in range(4)], ["n2", "n3"] * 2)

    def test_a_full_room(self):
        server = self.share("cap")
        seated = [Visitor(server.url, i) for i in range(SEATS)]
        self.assertEqual(set(collections.Counter(v.state().body["node"] for v in seated).values()), {SEATS // 3})
        self.assertIn("the room is full", Visitor(server.url, "late").state().body["text"])
        self.assertEqual(seated[0].post("/ap_read").status, 200)
        self.assertEqual(Visitor(server.url, "elsewhere", "127.0.0.2").post("/ap_read").status, 200)

    def test_a_flood_is_refused_and_others_are_served(self):
        server = self.share("cap")
        server.type("pause n3")
        flooder = Visitor(server.url, "flooder")
        for node in "n1", "n3":
            flood = [flooder.begin("POST", f"/{node}/ap_write", "value=1") for _ in range(300)]
            self.assertEqual(Visitor(server.url, node).post("/n1/ap_read").status, 200)
            self.assertIn(429, [read_reply(connection).status for connection in flood])
            for connection in flood:
                connection.close()
        eventually(lambda: any("one a second" in str(flooder.post("/n1/ap_read")) for _ in range(20)))

    def test_stalled_connections_keep_nobody_out(self):
        server = self.share("cap", prefix=("prlimit", "--nofile=256"))
        visitor = Visitor(server.url, 1)
        start = f"POST {visitor.prefix}/ap_write HTTP/1.1\r\nHost: x\r\nContent-Length: 9\r\n\r\nva".encode()
        for number in range(400):
            stalled = socket.create_connection(("127.0.0.1", server.port))
            self.addCleanup(stalled.close)
            stalled.sendall(start[:number % (len(start) + 1)])
        self.assertEqual(visitor.post("/ap_read").status, 200)


class AnotherMachine(ShareTest):
    def setUp(self):
        super().setUp()
        if run(*OWN_NETWORK, "true", status=None).returncode != 0:
            self.skipTest("network namespaces cannot be created")

    def connect_guest(self, server):
        """Returns a function that posts from the second namespace, and gives the status; 0 if it cannot connect."""
        guest = subprocess.Popen([*inside(server.process), "unshare", "--net", "sh", "-c", "echo; cat"],
                                 stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.addCleanup(guest.communicate)
        guest.stdout.readline()
        run(*inside(server.process), "ip", "link", "set", "guest", "netns", guest.pid)
        run(*inside(guest), "sh", "-ec", f"ip address add {GUEST}/24 dev guest; ip link set guest up")
        return lambda url, text: int(run(*inside(guest), "curl", "-s", "--noproxy", "*", "-w", "%{http_code}", url,
                                         "-d", json.dumps({"text": text}), status=None).stdout[-3:])

    def test_only_the_token_reaches_a_node(self):
        server = self.share("chat", prefix=OWN_NETWORK)
        post, origin = self.connect_guest(server), f"http://{HOST}:{server.port}/"
        self.assertRegex(server.public_url, rf"^{origin}\w{{12}}/$")
        for base in origin, origin + "page/", origin + "a" * 12 + "/", server.public_url[:-2] + "0/":
            self.assertEqual(post(base + "n1/say", "uninvited"), 403)
        self.assertEqual(post(server.public_url + "n1/say", "welcome"), 200)
        server.stop()
        self.assertEqual(set(re.findall("uninvited|welcome", self.export("json"))), {"welcome"})

    def test_it_listens_only_on_the_chosen_address(self):
        second = "2001:db8::1"
        network = *OWN_NETWORK, "sh", "-ec", f'ip address add {second}/64 dev lo; exec "$@"', "-"
        if not os.path.exists("/proc/net/if_inet6"):
            self.skipTest("the kernel has no IPv6")
        for address, shown in ((HOST, HOST), (second, f"[{second}]"), ("127.0.0.2", "127.0.0.2"), ("::1", "[::1]"),
                               ("0.0.0.0", HOST), ("::", HOST)):
            with self.subTest(address), self.share("chat", "--bind", address, kind=BoundServer,
                                                   prefix=network) as server:
                self.assertTrue(server.public_url.startswith(f"http://{shown}:{server.port}/"), server.output)
                listeners = run(*inside(server.process), "ss", "-Hltn").stdout.splitlines()
                self.assertEqual([line.split()[3] for line in listeners],
                                 [{"0.0.0.0": "0.0.0.0", "::": "*"}.get(address, shown) + f":{server.port}"])
                for url in server.public_url, server.url:
                    reply = run(*inside(server.process), "curl", "-gs", "--noproxy", "*", url + "say", "-d", "text=a")
                    self.assertIn("say_ok", reply.stdout)
                self.assertEqual("Others cannot reach" in server.output, address in ("127.0.0.2", "::1"))

    def test_an_address_that_is_not_its_own(self):
        for address in GUEST, "2001:db8::2", "fe80::1", "224.0.0.1", "localhost", "127.0.0.1:80", "127.1", "":
            done = run(*OWN_NETWORK, DLAB, "run", "chat", "--share", "--bind", address, cwd=self.folder, status=3)
            self.assertIn(f'"{address}"; --bind takes an IP address of this machine', done.stderr)

    def test_nothing_listens_without_the_option(self):
        server = self.share("chat", kind=Server, prefix=OWN_NETWORK)
        self.assertEqual(self.connect_guest(server)(f"http://{HOST}:{server.port}/say", "uninvited"), 0)


if __name__ == "__main__":
    main()
