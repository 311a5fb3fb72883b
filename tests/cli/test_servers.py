#!/usr/bin/env python3
"""Labs that name a server and a client. test_case_studies.py has the bundled ones."""
import json
import re
import shutil
import unittest
from pathlib import Path

from case_studies import FOLDER
from harness import main, soak_only
from own_lab_fixtures import LabCase, example

LAB = "lab: 1\nname: mine\n{}\npart: one\nworkload: register\ntest: short\npoints: 100\n{}\n"
HEAD = "server: python3 server.py\nclient: client.py"
SERVER = """
import socket
value = b"null"
listener = socket.create_server(("", 9000))
while True:
    peer = listener.accept()[0]
    value = peer.recv(100).strip() or value
    peer.send(value + b"\\n")
"""
CLIENT = """
import json
from dlab_client import HOSTS, connect
def call(value=""):
    with connect(9000, HOSTS["n1"]) as server:
        server.send(f"{value}\\n")
        return {"value": json.loads(server.line())}
def ready():
    return bool(call())
def on_read(request):
    return call()
def on_write(request):
    call(request["value"])
"""
STORING_SERVER = """
import os, socket
os.chdir(os.environ["DLAB_DATA_DIR"])
if not os.path.exists("installed"):
    assert not os.path.exists(".dlab-started"), "the installation was lost"
    with open("installed", "w") as file:
        file.write("yes")
with open("installed") as file:
    assert file.read() == "yes", "damaged"
log = open("log", "a+b", buffering=0)
log.seek(0)
value = (log.read().split() or [b"null"])[-1]
listener = socket.create_server(("", 9000))
while True:
    peer = listener.accept()[0]
    if new := peer.recv(100).strip():
        value = new
        log.write(value + b"\\n")
        os.fsync(log.fileno())
    peer.send(value + b"\\n")
"""


class OwnServer(LabCase):
    def attempt(self, *options, status, head=HEAD, test="nodes: 1\nrequests: 12", server=SERVER, client=CLIENT,
                columns=None):
        """With `columns`, it also checks that each warning is wrapped to that width."""
        for name, text in {"lab.txt": LAB.format(head, test), "server.py": server, "client.py": client}.items():
            self.write(f"labs/mine/{name}", text)
        env = {"COLUMNS": str(columns)} if columns else {}
        output = self.dlab("test", "mine", "--no-shrink", *options, status=status, env=env)
        for warning in re.findall(r"^ +warning .*(?:\n {10}.*)*", output, re.M) if columns else []:
            self.assertLessEqual(max(map(len, warning.splitlines())), columns, warning)
        left = [path for path in Path("/proc").glob("[0-9]*") if self.works_in_lab(path)]
        self.assertEqual(left, [])
        return " ".join(output.split())

    def works_in_lab(self, process):
        try:
            return (process / "cwd").readlink() == self.work / "labs/mine"
        except OSError:
            return False

    def test_a_partitioned_client_times_out_with_an_unknown_outcome(self):
        self.attempt("--check-determinism", status=0,
                     test="nodes: 2\nclients: 12\nduration: 3s\nrate: 20\nfaults: cut n1 | n2 for 2500ms")
        history = self.dlab("export", "mine", "--as", "edn")
        self.assertRegex(history, r":type :info, :process \d+, :f :write")
        self.assertNotRegex(history, r":type :fail, :process \d+, :f :write")
        self.assertIn("its servers use sockets", self.dlab("debug", "mine", status=2))

    def test_a_partition_that_no_request_meets_is_reported(self):
        test = "nodes: 3\nclients: 1\ntarget: own\nduration: 1s\nrate: 20\nfaults: 200ms isolate {} for 500ms"
        client = CLIENT.replace('HOSTS["n1"]', '"n1"')
        for node, is_reached in ("n3", False), ("n1", True):
            self.attempt("--seed", "1", "--json", "result.json", status=0, test=test.format(node), client=client)
            [result] = json.loads((self.work / "result.json").read_text())["tests"]
            self.assertEqual([situation["reached"] for situation in result["situations"]], [is_reached])

    def test_a_live_run_takes_the_faults_of_sockets(self):
        self.attempt(status=0)
        self.dlab("run", "mine", "-n", "2", typed="reset n1 | n2\n")
        self.assertIn("use sockets", self.says("run mine -n 2", typed="lose n1 > n2\n", status=2))

    def test_each_node_has_its_own_loopback(self):
        client = CLIENT.replace('HOSTS["n1"]', '"127.0.0.1"')
        self.assertIn("linearizab", self.attempt(status=1, test="nodes: 2\nrequests: 30\nclients: 1", client=client))

    def test_a_server_that_does_not_start_gives_no_verdict(self):
        self.assertRegex(self.attempt(status=3, head="server: sleep 999\n" + HEAD, server="exit('bad option')"),
                         "no verdict.*bad option.*exited with status 1")
        self.assertRegex(self.attempt(status=3, head="server: echo waiting; sleep 999\nclient: client.py"),
                         "no verdict.*waiting.*not ready.*ConnectionRefused.*connect to [0-9.]+:9000")

    def test_the_whole_log_of_a_failed_start_is_kept(self):
        head = "server: echo $(seq 100) CAUSE-$((6 * 7)); seq -f frame-%g 200; exit 1\nclient: client.py"
        tested = self.attempt(status=3, head=head)
        self.assertNotIn("CAUSE-42", tested)
        for output in tested, self.dlab("run", "mine", "-f", "sim", "-n", "1", status=3):
            command = re.search(r"full log +dlab (replay \S+ --type log --raw)", output)[1]
            self.assertRegex(self.dlab(*command.split()), "(?s)CAUSE-42.*frame-200")

    def test_a_lab_sets_its_own_limits(self):
        slow = "server: sleep 45; python3 server.py\nclient: client.py\nstart-timeout: "
        self.attempt(status=0, head=slow + "50s")
        self.assertIn("not ready within 2 s (`start-timeout:`", self.attempt(status=3, head=slow + "2s"))
        self.assertRegex(self.attempt(status=1, head=HEAD + "\nrun-timeout: 1ms"), "real time .`run-timeout:`")
        self.assertIn(":3: only a lab with `server:`", self.attempt(status=2, head="run-timeout: 5s"))

    def test_the_run_limit_ends_a_silent_start(self):
        head = HEAD + "\nstart-timeout: 600s\nrun-timeout: 1s"
        server = "import os, time\nwhile True:\n    os.listdir('/')\n    time.sleep(0.0001)"
        self.assertIn("more than 1 s of real time", self.attempt(status=1, head=head, server=server))
        events = self.dlab("replay", "mine", "--all")
        self.assertNotIn("not ready", events)

    def test_a_power_loss_takes_unsynced_writes(self):
        test = ("nodes: 1\nclients: 1\nduration: 3s\nrate: 20\ndisk: power-loss\nfaults: " +
                "; ".join(f"{ms}ms powerloss n1 drop; {ms + 50}ms start n1" for ms in range(400, 2800, 600)))
        self.attempt(status=0, test=test, server=STORING_SERVER)
        lazy = STORING_SERVER.replace("os.fsync(log.fileno())", "pass")
        output = self.attempt("--seeds", "3", "-x", "-j", "1", status=1, test=test, server=lazy, columns=80)
        self.assertRegex(output, "linearizab.*warning after a disk fault")

    def test_only_a_corrupted_server_may_refuse_to_restart(self):
        test = "nodes: 2\nduration: 2s\nrate: 10\nfaults: 500ms kill n2 for 200ms"
        self.attempt(status=0, test=test + "; 600ms corrupt n2 installed", server=STORING_SERVER)
        self.assertRegex(self.dlab("replay", "mine", "--type", "log", "--raw"), "n2.*(damaged|DecodeError)")
        once = STORING_SERVER.replace('file.read() == "yes"', 'not os.path.exists("log")')
        self.assertRegex(self.attempt(status=1, test=test, server=once), "does not exit or crash.*damaged")

    def test_a_corrupted_server_needs_no_final_read(self):
        part = "part: set\nworkload: g-set\nclients: 1\nduration: 1s\nrate: 5\nsettle: 1s\ntest: set\npoints: 100\n"
        faults = "faults: 500ms kill {0} for 200ms; 600ms corrupt {0} installed\n"
        self.write("labs/mine/server.py", STORING_SERVER)
        self.write("labs/mine/client.py", CLIENT + """
def on_read(request):
    return {"value": call()["value"] or []}
def on_add(request):
    call(json.dumps(on_read(request)["value"] + [request["element"]]).replace(" ", ""))
""")
        self.write("labs/mine/lab.txt", f"lab: 1\nname: mine\n{HEAD}\n{part}nodes: 2\n" + faults.format("n2"))
        self.dlab("test", "mine", status=0)
        self.write("labs/mine/lab.txt", f"lab: 1\nname: mine\n{HEAD}\n{part}nodes: 1\n" + faults.format("n1"))
        self.assertIn("no final read is possible", self.dlab("test", "mine", status=1))

    def test_a_fault_follows_the_reported_role(self):
        status = "from dlab_client import NODE\ndef status(): return {'role': 'primary' if NODE == 'n2' else 'backup'}"
        test = "nodes: 2\nduration: 1s\nrate: 10\nfaults: 200ms crash leader for 200ms"
        self.attempt(status=0, test=test, client=CLIENT + status)
        self.assertEqual(re.findall(r"(n\d) was killed", self.dlab("replay", "mine")), ["n2"])
        self.assertIn("no single node reported that role", self.attempt(status=0, test=test))

    def test_views_show_failed_connections(self):
        test = "nodes: 2\nclients: 2\ntarget: own\nduration: 4s\nrate: 10\nfaults: 500ms cut n1 | n2 for 2s"
        stale = CLIENT.replace("def on_read(request):", """def on_read(request):
    try:
        return call()
    except OSError:
        return {"value": None}""")
        self.attempt(status=1, test=test + "\ntimeout: 3s", client=stale)
        flow = self.dlab("open", "mine", "--still", "-", "--size", "140x60", "--keys", "2")
        for view in self.dlab("replay", "mine", "--story"), self.dlab("replay", "mine"), flow:
            self.assertRegex(view, "(?s)connect to port 9000.*read_ok")
            self.assertNotRegex(view, "from=|syn")
        self.assertIn("syn_ack from=9000", self.dlab("replay", "mine", "--all", "--width", "140"))

    def test_a_request_and_its_response_are_one_arrow_each(self):
        self.write("labs/replica/replica.py", example("real-servers.md", "import sys"))
        self.write("labs/replica/client.py", example("real-servers.md", "import json"))
        self.write("labs/replica/lab.txt", example("real-servers.md", "lab: 1").replace("/app/", ""))
        live = self.dlab("run replica -n 3 --store run.db", typed="isolate n3\nn1 write value=7\n")
        views = [self.dlab("replay run.db"), self.dlab("open run.db --view flow --keys G --size 100x60 --still -"),
                 self.dlab("open run.db --plain"), self.dlab("export run.db --as mermaid"), live]
        for view in views:
            rows = [line for line in view.splitlines() if "log:" not in line]
            for label, count in {"POST /replicate": 1, "200 OK": 1, "connect to": 1, "close connection": 0}.items():
                self.assertEqual(sum(label in row for row in rows), count, view)
        for form in "svg", "html", "shiviz", "otlp":
            exported = self.dlab("export", "run.db", "--as", form)
            self.assertRegex(exported, "(?s)POST /replicate.*200 OK")
            self.assertNotIn("close connection", exported)
        self.assertRegex(self.dlab("open run.db --view network --keys G --still -"), r"(?s)In flight.*POST.*200 OK")
        for everything in "export run.db --as json", "replay run.db --json", "replay run.db --type fin":
            self.assertIn("close connection", self.dlab(everything))

    def test_a_user_of_containers_finds_the_page(self):
        for word in "HTTP", "Dockerfile", "compose":
            self.assertEqual(self.dlab("guide", "--search", word).splitlines()[0], "dlab guide real-servers")
        for command in "run compose.yaml", "run -f docker-compose.yml", "run app/Dockerfile", "test compose.yml":
            self.assertIn("`dlab guide real-servers`", self.says(command, status=2))

    def test_a_warning_does_not_recommend_proc(self):
        output = self.attempt(status=0, server=SERVER + "    open('/proc/vmstat').read()\n", columns=80)
        self.assertIn("may not be reproducible; --fabric docker", output)

    def test_run_uses_sim(self):
        self.attempt(status=0)
        self.assertIn("read_ok value=7", self.dlab("run", "mine", typed="n1 write value=7\ngo 100\nn2 read\ngo 100\n"))

    def test_a_client_that_crashes_gives_no_verdict(self):
        self.assertRegex(self.attempt(status=3, client=CLIENT.replace('request["value"]', "1 / 0")),
                         "no verdict.*in on_write.*ZeroDivisionError")

    def test_a_server_that_crashes_later_fails(self):
        self.assertRegex(self.attempt(status=1, server=SERVER + "    assert value == b'null', 'oops'\n"),
                         "does not exit or crash.*oops")

    def test_refusals(self):
        self.assertIn("apt-get install absent", self.attempt(status=3, head=HEAD + "\nneeds: dlab-absent from absent"))
        self.assertIn("--fabric sim or docker", self.attempt("--fabric", "proc", status=3))
        self.assertNotRegex(self.dlab("list"), r"\bmine\b")
        self.assertNotIn("points", self.dlab("list", "mine"))
        self.assertIn("no node for you to write", self.dlab("solution", "mine", status=2))
        for head, error in (("server: x", ":3: to test a server"), (HEAD + "\nneeds: x from a;b", ":5: expected a"),
                            ("server: x\nclient: python3 c.py", ":4: expected a Python file")):
            self.assertIn(error, self.attempt(status=2, head=head))


class Recordings(LabCase):
    def test_the_picture_marks_the_write_that_redis_lost(self):
        screen = self.dlab("demo", FOLDER / "redis-sentinel/demo.db", "--record", "-", "--step", "5")
        self.assertRegex(screen, r"n1 .* lost 2\n")
        self.assertNotIn("final", screen)
        self.assertNotRegex(screen, r"term \d")


@soak_only
@unittest.skipUnless(shutil.which("etcd") and shutil.which("redis-server"), "needs etcd-server and redis-server")
class RealServers(LabCase):
    def test_a_storm_shrinks(self):
        """The search has no budget, so that its result does not depend on the machine's speed."""
        for lab, test in ("etcd-server", "stale-reads"), ("redis-sentinel", "storm"):
            self.dlab("test", lab, "-t", test, "-j", "1", "--no-shrink", status=1)
            output = self.dlab("shrink", f"{lab}/{test}", "--budget", "0")
            self.assertLessEqual(int(re.search(r"(\d+) of \d+ operations and faults", output)[1]), 10)

    def test_the_example_of_the_manual(self):
        lab = "lab: 1\n" + example("real-servers.md", "name: one-redis")
        self.write("labs/one-redis/client.py", example("real-servers.md", "from dlab_client import HOSTS"))
        self.write("labs/one-redis/lab.txt", lab + "runs: 3\n")
        self.dlab("check-lab", "one-redis", "-j", "1")
        self.write("labs/one-redis/lab.txt", lab.replace("--appendonly yes", ""))
        self.assertIn("linearizab", self.dlab("test", "one-redis", "-j", "1", "--no-shrink", status=1))


if __name__ == "__main__":
    main()
