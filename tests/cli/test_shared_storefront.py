#!/usr/bin/env python3
"""A class buys from the storefront through the gateway, while its real servers stay out of reach."""
import contextlib
import os
from pathlib import Path

from case_studies import missing_packages
from harness import Case, main
from serving import SharedServer, Visitor

LISTENING = "0A"
LOOPBACK = "0100007F", "00000000000000000000000001000000"


def process_tree(pid):
    yield pid
    for path in Path(f"/proc/{pid}/task").glob("*/children"):
        with contextlib.suppress(OSError):  # the thread has ended
            for child in path.read_text().split():
                yield from process_tree(child)


def listeners(root):
    """The address and port of each TCP socket on which this process or a descendant listens."""
    files = set()
    for pid in process_tree(root):
        for fd in Path(f"/proc/{pid}/fd").glob("*"):
            with contextlib.suppress(OSError):
                files.add(os.readlink(fd))
    for table in Path("/proc/net").glob("tcp*"):
        for row in map(str.split, table.read_text().splitlines()[1:]):
            if row[3] == LISTENING and f"socket:[{row[9]}]" in files:
                address, port = row[1].split(":")
                yield address, int(port, 16)


class SharedShop(Case):
    def test_visitors_can_only_look_and_buy(self):
        if missing := missing_packages("storefront"):
            self.skipTest(f"apt-get install {' '.join(missing)}")
        with SharedServer(self.folder, "storefront") as server:  # one for all checks, because it starts slowly
            self.check_a_purchase(server)
            self.check_the_refusals(server)
            self.check_the_ports(server)

    def check_a_purchase(self, server):
        visitor = Visitor(server.url, "customer")
        forms = {form["type"]: form for form in visitor.request("GET", "/page/lab").body["forms"]}
        self.assertEqual(list(forms), ["buy", "price"])
        self.assertEqual(forms["buy"]["fields"][0]["source"], "+", "each phone must draw its own order numbers")
        self.assertEqual(visitor.state().body["node"], "lb")
        self.assertEqual(visitor.post("/page/lb/buy", order=7).body, {"type": "buy_ok", "paid": 5})
        server.type("lb audit order=7")
        server.wait(r"audit_ok.*charges\W+1\b")

    def check_the_refusals(self, server):
        visitor = Visitor(server.url, "curious")
        for path in "/buy", "/lb/buy", "/page/lb/buy", visitor.prefix[:-1] + "/buy":
            self.assertEqual(server.post(path, order=8).status, 403, path)
        for route in "", "/lb", "/db", "/all", "/page/lb":
            for kind, fields in ("reprice", {"price": 1}), ("audit", {"order": 7}), ("inspect", {}):
                self.assertEqual(visitor.post(f"{route}/{kind}", **fields).status, 403, f"{route}/{kind}")
        self.assertEqual(visitor.post("/price").body["price"], 5)
        server.type("lb audit order=8")
        server.wait(r"audit_ok.*charges\W+0\b")

    def check_the_ports(self, server):
        found = list(listeners(server.process.pid))
        self.assertEqual([port for address, port in found if address not in LOOPBACK], [server.port])
        own_ports = {port for address, port in found if address in LOOPBACK}
        for node in "lb", "cache", "db", "queue":
            self.assertIn(int(server.wait(rf"^  {node} +localhost:(\d+)")[1]), own_ports)


if __name__ == "__main__":
    main()
