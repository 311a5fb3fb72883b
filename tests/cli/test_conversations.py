#!/usr/bin/env python3
"""The arrows between servers that use real RPC libraries. tests/unit/test_decode.c has split and missing packets."""
import re
import shutil
import subprocess
import unittest
from pathlib import Path

from harness import ROOT, main
from own_lab_fixtures import LabCase

NODES = ROOT / "tests/nodes/rpc_calls"
NET_RPC = [
    "RequestVote Term=1", "RequestVote reply Term=1 Granted=true",
    'AppendEntries Term=1 Entries=[{Command=7} {Command={Key="x"}}]', 'AppendEntries error "stale term"',
    "RequestVote Term=2", "RequestVote reply Term=2 Granted=false",
    'AppendEntries Term=2 Entries=[{Command=7} {Command={Key="x"}}]', 'AppendEntries error "stale term"',
]


class Conversations(LabCase):
    def arrows(self, *command, typed="go 4s\n"):
        self.dlab("run", "--sockets", "-f", "sim", "-n", "2", "--store", "run.db", "--", *command, typed=typed)
        return re.findall(r"(?m)[▶◀<>][│┤─|-]+ +(\S.*?)(?:  [\d.]+ ms)?$", self.dlab("replay run.db --width 200"))

    @unittest.skipUnless(shutil.which("go"), "needs Go")
    def test_go(self):
        program = self.work / "calls"
        subprocess.run(["go", "build", "-o", program, NODES / "main.go"], check=True)
        self.assertEqual(self.arrows(program, "rpc"), NET_RPC)
        self.assertEqual(self.arrows(program, "rpc-http"), NET_RPC)
        self.assertEqual(self.arrows(program, "jsonrpc")[:2], [
            'Raft.RequestVote params=[{"Term":1,"Entries":null}] id=0',
            'Raft.RequestVote reply id=0 result={"Term":1,"Granted":true} error=null'])
        self.assertEqual(self.arrows(program, "http"), [
            "POST /kv/x value=7", "stored (200 OK for /kv/x)", "HEAD /kv/x", "200 OK for /kv/x",
            "POST /kv/y chunked", "stored (200 OK for /kv/y)"])

    @unittest.skipUnless(Path("/usr/lib/python3/dist-packages/grpc").exists(), "needs python3-grpcio")
    def test_grpc(self):
        calls = [label for term in (1, 2) for label in (
            f'RequestVote 1={term} 2="n1"', f"RequestVote reply 1={term} 2=1",
            f'AppendEntries 1={term} 3={{1="x" 2=7}}', "AppendEntries reply")]
        self.assertEqual(self.arrows("/usr/bin/python3", NODES / "calls.py", "grpc"),
                         [*calls, "Absent", 'Absent error status=12 "Method not found!"'])

    def test_xml_rpc(self):
        self.assertEqual(self.arrows("python3", NODES / "calls.py", "xmlrpc"),
                         ["POST /RPC2 request_vote 2 n1", "granted (200 OK for request_vote)"])

    def test_repeats_share_a_row(self):
        self.arrows("python3", NODES / "calls.py", "heartbeats", typed="go 5s\nkill n2\ngo 5s\n")
        flow = "open run.db --view flow --size 120x60 --still - --keys "
        for view in self.dlab("replay run.db --width 120"), self.dlab(flow + "G"):
            self.assertRegex(view, r"(?s)log: leading term 1  [×x]20.*heartbeat term=1  [×x]20.*ok  [×x]20"
                                   r".*heartbeat term=2  [×x]\d\d.*ok  [×x]\d\d"
                                   r".*refuse connection on port \d+  [×x]\d\d")
            self.assertEqual((view.count("heartbeat term"), view.count("refuse")), (2, 1), view)
        everything = self.dlab("replay run.db --all --width 120")
        self.assertEqual(len(re.findall(r"log: [\d/]+ [\d:]+ leading", everything)), 60)
        self.assertGreater(self.dlab(flow + "vG").count("rst"), 5)


if __name__ == "__main__":
    main()
