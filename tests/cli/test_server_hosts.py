#!/usr/bin/env python3
"""On sim, socket servers have host names and can broadcast, as in Docker. tests/docker/capture.py checks Docker."""
import json
import re
import shutil
import subprocess
import unittest

from harness import ROOT, main, soak_only
from own_lab_fixtures import LabCase

NODES = ROOT / "tests/nodes/discovery"
WAYS = "all", "subnet", "group"
ADDRESS = {"n1": "10.199.0.10", "n2": "10.199.0.11", "n3": "10.199.0.12"}
# The rest of the program follows.
SERVER = """
import os, socket, time
from socket import *
me = os.environ["DLAB_NODE"]
clients = create_server(("127.0.0.1", 7000 + int(me[1:])))
def udp(address, *options):
    s = socket(AF_INET, SOCK_DGRAM)
    for option in (SOL_SOCKET, SO_REUSEADDR, 1), *options:
        s.setsockopt(*option)
    s.bind((address, 9999))
    s.settimeout(0.5)
    return s
def heard(s):
    try:
        return [s.recv(99).decode(), *heard(s)]
    except TimeoutError:
        return []
"""
RULES = """
join = IPPROTO_IP, IP_ADD_MEMBERSHIP, inet_aton("239.1.2.3") + bytes(4)
if me == "n1":
    time.sleep(0.1)
    out = udp("")
    try:
        out.sendto(b"forbidden", ("255.255.255.255", 9999))
    except PermissionError:
        print("needs SO_BROADCAST")
    out.setsockopt(SOL_SOCKET, SO_BROADCAST, 1)
    for text, to in {b"all": "255.255.255.255", b"group": "239.1.2.3", b"other": "239.9.9.9"}.items():
        out.sendto(text, (to, 9999))
sockets = {"n2": lambda: [udp("", join), udp("239.1.2.3", join), udp(me)], "n3": lambda: [udp(""), udp("")]}
print(me, [sorted(heard(s)) for s in sockets.get(me, list)()])
time.sleep(99)
"""


class Hosts(LabCase):
    def logs(self, *command, typed):
        """The lines that the nodes print, with "fault" at each fault."""
        self.dlab(*"run --sockets -f sim -n 3 --store run.db --".split(), *command, typed=typed)
        events = map(json.loads, self.dlab("replay run.db --json").splitlines())
        return [e["text"] if e["kind"] == "log" else "fault" for e in events if e["kind"] in ("log", "fault")]

    def check_discovery(self, *command):
        lines = self.logs(*command, typed="go 3s\nisolate n3\ngo 3s\n")
        for node, address in ADDRESS.items():
            self.assertIn(f"host {node} {address} n1 {ADDRESS['n1']}", lines)
        cut = lines.index("fault")
        for part, nodes in (lines[:cut], ADDRESS), (lines[cut:], ["n1", "n2"]):
            heard = {line for line in part if re.match(r"(n\d) heard \w+ (?!\1)", line)}
            self.assertEqual(heard, {f"{a} heard {way} {b} from {ADDRESS[b]}"
                                     for a in nodes for b in nodes for way in WAYS if a != b})

    def test_python(self):
        self.check_discovery("python3", NODES / "discover.py")

    @unittest.skipUnless(shutil.which("node"), "needs Node")
    def test_node(self):
        self.check_discovery("node", NODES / "discover.cjs")

    def test_which_sockets_get_a_datagram(self):
        lines = self.logs("python3", "-c", SERVER + RULES, typed="go 3s\n")
        self.assertEqual(sorted(lines), ["n1 []", "n2 [['all', 'group'], ['group'], []]", "n3 [['all'], ['all']]",
                                         "needs SO_BROADCAST"])

    def test_peers_are_still_on_localhost(self):
        calls = """
time.sleep(0.1)
for host in "localhost", "127.0.0.1", "n2", os.environ["DLAB_HOST_n2"]:
    create_connection((host, 7002))
print(me, "connected")
time.sleep(99)
"""
        self.assertEqual(sorted(self.logs("python3", "-c", SERVER + calls, typed="go 1s\n")),
                         [f"{node} connected" for node in ADDRESS])

    def test_a_node_that_does_not_start_is_told_its_ports(self):
        for listens, said in {
            'create_server(("", 5000 + int(os.environ["DLAB_NODE"][1:])))': "n2 .* TCP port 5002.* all .* port 5001",
            'create_server(("", 6000))': "TCP port 6000.*--listen 6000",
            'create_server(("localhost", 5001))': r"TCP port 5001 of localhost.*0\.0\.0\.0",
            'socket(type=SOCK_DGRAM); s.bind(("", 5001))': "UDP port 5001.*only TCP",
            "None": "no port",
        }.items():
            program = f"import os, time; from socket import *; s = {listens}; time.sleep(99)"
            output = self.dlab(*"run --sockets --serve --port 0 -f sim -n 2 --listen 5001 -- python3 -c".split(),
                               program, status=1)
            self.assertRegex(" ".join(output.split()), said)


@soak_only
class OtherLanguages(LabCase):
    logs, check_discovery = Hosts.logs, Hosts.check_discovery

    @unittest.skipUnless(shutil.which("go"), "needs Go")
    def test_go(self):
        subprocess.run(["go", "build", "-o", self.work / "discover", NODES / "main.go"], check=True)
        self.check_discovery(self.work / "discover")

    @unittest.skipUnless(shutil.which("javac"), "needs Java")
    def test_java(self):
        subprocess.run(["javac", "-d", self.work, NODES / "Discover.java"], check=True)
        self.check_discovery("java", "-cp", self.work, "Discover")


if __name__ == "__main__":
    main()
