#!/usr/bin/env python3
"""A lab can name its nodes and give each its own server. The names work wherever n2 does."""
import json
import re
import socket

from harness import main
from own_lab_fixtures import LabCase
from serving import Server
from test_share import BoundServer

HEADER = """lab: 1
name: tiers
client: client.py
server: exec python3 -S server.py 8000 default
listen: 8000
"""
# "order" is also a setting of scenarios, and a dash cannot be part of a variable's name.
NODES = """node: web
node: order
server: exec python3 -S server.py 8001 own
node: main-db
server: exec python3 -S server.py 8002 $DLAB_NODE $DLAB_HOST_main_db $DLAB_HOST_n2
listen: 8002
"""
TESTS = """request: who {} -> who_ok {text: text}
node: main-db
part: echo
workload: echo
settle: 100ms
target: order
test: cut
points: 100
clients: 1
duration: 1s
rate: 5
faults: 300ms isolate main-db for 300ms; latency web > n2 5ms
"""
LAB = HEADER + NODES + TESTS
SERVER = """import socket, sys
listener = socket.create_server(("", int(sys.argv[1])))
while True:
    with listener.accept()[0] as connection:
        if connection.recv(99):
            connection.sendall(" ".join([socket.gethostname(), *sys.argv[2:]]).encode() + b"\\n")
"""
CLIENT = """import socket
from dlab_client import CONFIG, HOSTS, NODE, connect
def ask(node):
    with connect(8000 + list(HOSTS).index(node), node) as server:
        server.send("who\\n")
        return server.line()
def ready():
    return ask(NODE) and HOSTS["n2"] == HOSTS["order"] == socket.gethostbyname("n2")
def on_who(request):
    return {"text": ask(NODE)}
def on_echo(request):
    try:
        ask("main-db")
    except OSError:
        return {"echo": "wrong" if CONFIG else request["echo"]}
    return {"echo": request["echo"]}
"""
GRADER = """import json, sys
for line in sys.stdin:
    message = json.loads(line)
    print(line, file=open("seen.jsonl", "a"))
    print(json.dumps({"type": message["type"] + "_ok", "verdict": "pass"}), flush=True)
"""
DATABASE = "main-db main-db 10.199.0.12 10.199.0.11"
NUMBER = r"\bn[1-3]\b"

# What to replace in the lab, the text of the line that the error must name, and a part of the error.
MISTAKES = [
    ("node: order", "node: web", "node: web", "already a node web"),
    *[("node: order", f"node: {word}", f"node: {word}", "another meaning") for word in
      "nodes all rest leader halves n3 c1 lin-kv dlab services kill go any localhost".split()],
    ("node: order", "node: Order 2", "node: Order 2", "lower-case"),
    ("server: exec python3 -S server.py 8000 default\nlisten: 8000\n", "", "node: web", "web needs a `server:`"),
    ("node: web", "node: web\nserver: true", "server: exec python3 -S server.py 8000 default", "every node has one"),
    ("client: client.py\n", "", "node: web", "`client:`"),
    ("listen: 8002", "listen: 0", "listen: 0", "from 1 to 65535"),
    ("listen: 8002", "client: other.py", "client: other.py", "belongs under `lab:`"),
    ("clients: 1", "nodes: 4", "nodes: 4", "names 3 nodes (web,order,main-db)"),
    ("clients: 1", "storm: yes\nnodes: 3 to 5", "nodes: 3 to 5", "names 3 nodes"),
    ("clients: 1", "storm: yes\nwithout: crash-order", "without: crash-order", "crash-web"),
    ("clients: 1", "node: late", "node: late", "before the first"),
    ("node: main-db\npart", "node: late\nserver: true\npart", "server: true", "before the first"),
    ("node: main-db\npart", "node: n4\npart", "node: n4", "not one of the lab's nodes"),
    ("target: order", "target: pay", "target: pay", "(web, order, main-db)"),
    ("latency web > n2 5ms", "\nfaults: kill pay", "faults: kill pay", "(web, order, main-db)"),
    ("node: web\n", "".join(f"node: w{i}\n" for i in range(26)), "node: w25", "at most 25 nodes"),
]


class Names(LabCase):
    def setUp(self):
        super().setUp()
        for name, text in {"lab.txt": LAB, "server.py": SERVER, "client.py": CLIENT}.items():
            self.write(f"labs/tiers/{name}", text)

    def assert_named(self, output, *texts):
        for text in texts:
            self.assertIn(text, output)
        self.assertNotRegex(output, NUMBER)

    def test_a_mistake_is_reported_with_its_line(self):
        for old, new, line, error in MISTAKES:
            with self.subTest(new):
                lines = self.write("labs/tiers/lab.txt", LAB.replace(old, new)).read_text().splitlines()
                number = len(lines) - lines[::-1].index(line)
                self.assertRegex(self.says("list tiers", status=2), rf"lab.txt:{number}: .*{re.escape(error)}")

    def test_the_names_fix_the_size_and_the_servers(self):
        self.write("four.scenario", "scenario: 1\nnodes: 4\nlab: tiers\ngo 1s\n")
        for words in "run tiers -n 4", "demo four.scenario":
            self.assertIn("names 3 nodes", self.says(words, status=2))
        self.assertIn("each with its server", self.says("test tiers -j 1 -- cat", status=3))
        test, = json.loads(self.dlab("list tiers --json"))["labs"][0]["tests"]
        self.assertEqual(test["nodes"], 3)

    def test_a_live_run_can_be_saved_and_forked(self):
        typed = "web who\norder who\nn3 who\nkill n1\ncut order main-db\ngo 10\nstate\nsave saved.scenario\n"
        output = self.dlab("run tiers", typed=typed)
        answers = "web default", "order own", DATABASE
        self.assert_named(output, *answers, "web was killed", "order | main-db")
        self.assertRegex(output, "web +down")
        stored, = self.work.glob(".dlab/runs/*.db")
        for words in "demo saved.scenario --plain", f"run --from {stored} --store fork.db":
            self.assertIn("web was killed", self.dlab(words))
        self.assertIn(DATABASE, self.dlab("replay fork.db --json"))

    def test_a_scenario_as_a_demo_and_as_a_test(self):
        self.write("labs/tiers/demo.scenario", "scenario: 1\nlab: tiers\norder: 1\ncaption: Ask.\norder who\n"
                   "expect reply own\ncrash main-db\nwait not up main-db\nwait not up n3\n")
        self.dlab("demo labs/tiers/demo.scenario --check")
        self.write("labs/tiers/lab.txt", LAB.replace("test: cut", "test: storm\nwithout: crash-web"))
        self.write("down.scenario", "scenario: 1\nlab: tiers\nclients: 1\nkill main-db\ngo 200ms\nstart n3\n")
        self.dlab("test --scenario down.scenario -j 1 --keep")
        self.assert_named(self.dlab("replay"), "main-db was killed")

    def test_a_failed_run_has_the_names_in_every_view(self):
        self.write("labs/tiers/lab.txt", LAB.replace("isolate main-db", "kill main-db") + 'config: {"lies": true}\n')
        self.assert_named(self.dlab("test tiers -j 1 --no-shrink", status=1), "order answered")
        for words in ("replay", "replay --all", "replay --json", "replay --node n3", "open --plain", "shrink -j 1",
                      *(f"export --as {form}" for form in "json shiviz mermaid svg plot otlp".split()),
                      *(f"open --still - --view {view}" for view in "cluster flow timeline network".split())):
            with self.subTest(words):
                self.assert_named(self.dlab(words), "main-db")
        for form in "html", "player":
            self.assertIn("main-db", self.dlab(f"export --as {form}"))
        self.assert_named(self.dlab("export --as edn"), "order")
        for words in "replay --node {}", "open --still - --view flow --keys ':filter node={}\n'":
            by_number, by_name = (self.dlab(words.format(node)) for node in ("n2", "order"))
            self.assertEqual(by_number.replace("=n2", "=order"), by_name)
            self.assertNotIn('node_id="web"', by_name)

    def test_a_board_without_room_for_rows_has_a_named_column_for_each_node(self):
        names = ["web", "order", "main-db", *(f"w{i}" for i in range(14))]
        self.write("labs/tiers/lab.txt", HEADER + "".join(f"node: {name}\n" for name in names) + TESTS)
        self.write("labs/tiers/client.py", "def ready(): return True\ndef status(): return {'data': {'x': 1}}\n")
        self.dlab("run tiers --store run.db", typed="go 1s\n")
        self.assertRegex(self.dlab("open run.db --still - --view cluster --size 99x20 --keys G"), "web +o~r +m~b +w0")

    def test_the_table_of_visitors_is_aligned(self):
        with BoundServer(self.work, "tiers", "--bind", "127.0.0.1") as server:
            self.assertRegex(server.type("visitors"), "node     people .*\nmain-db       0 ")

    def test_a_grader_program_sees_the_names(self):
        self.write("labs/tiers/grader.py", GRADER)
        lab = LAB.replace("client:", "grader: python3 grader.py\nclient:").replace("isolate", "kill")
        self.write("labs/tiers/lab.txt", lab.replace("settle:", "checker: echo grader\nsettle:"))
        self.dlab("test tiers -j 1")
        seen = (self.work / "labs/tiers/seen.jsonl").read_text()
        self.assert_named(seen, '["web","order","main-db"]', '"node":"order"', '"node":"main-db"')

    def test_a_partition_of_an_inner_node_needs_no_request_to_it(self):
        self.assertNotIn("reach", self.dlab("test tiers -j 1"))

    def test_only_the_declared_ports_are_forwarded(self):
        with Server(self.work, "tiers") as server:
            for path, answer in {"/who": DATABASE, "/order/who": "order own", "/n1/who": "web default"}.items():
                self.assertIn(answer, str(server.post(path).body))
            server.wait(r"main-db +localhost")
            ports = dict(re.findall(r"^  (\S+) +localhost:(\d+)$", server.output, re.M))
            self.assertEqual(list(ports), ["web", "main-db"])
            for node, answer in {"web": "web default", "main-db": DATABASE}.items():
                with socket.create_connection(("127.0.0.1", int(ports[node]))) as connection:
                    connection.sendall(b"who\n")
                    self.assertEqual(connection.recv(99).decode(), answer + "\n")


class Sizes(LabCase):
    def test_a_run_is_as_large_as_the_smallest_test(self):
        self.write("labs/five/lab.txt", "lab: 1\nname: five\npart: echo\nworkload: echo\n"
                   "test: large\npoints: 50\nnodes: 7\ntest: small\npoints: 50\nnodes: 5\n")
        self.write("ready.sh", """read line
echo '{"dest":"c0","body":{"type":"init_ok","in_reply_to":1}}'
exec cat >/dev/null
""")
        for lab in json.loads(self.dlab("list --json"))["labs"]:
            if lab["kind"] == "lines":
                with self.subTest(lab["id"]):
                    output = self.dlab(f"run {lab['id']} --store {lab['id']}.db -- sh ready.sh", typed="state\n")
                    smallest = min(test["nodes"] for test in lab["tests"])
                    self.assertGreaterEqual(len(re.findall(r"^  n\d+ +up", output, re.M)), smallest)


if __name__ == "__main__":
    main()
