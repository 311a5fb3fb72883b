#!/usr/bin/env python3
"""`dlab maelstrom test` leaves store/ as Maelstrom does, and harms nothing that is there."""
import collections
import json
import os
import re
import shlex
import shutil
import sys
import xml.etree.ElementTree

from harness import BUILD, main

sys.dont_write_bytecode = True
from maelstrom_case import WORKLOADS, ShellCase

SMALL = "--node-count 2 --concurrency 2n --time-limit 3 --rate 40"
TOKEN = re.compile(r'"(?:\\.|[^"\\])*"|[][{}()]|[^][{}()\s,]+')


def read_edn(text):
    """Keywords lose their colon, and lists and vectors become lists."""
    stack = [[]]
    for token in TOKEN.findall(text):
        if token in "[({":
            stack.append([])
        elif token in "])}":
            items = stack.pop()
            stack[-1].append(dict(zip(items[::2], items[1::2])) if token == "}" else items)
        else:
            stack[-1].append(token[1:] if token[0] == ":" else None if token == "nil" else json.loads(token))
    (values,) = stack
    return values


class Store(ShellCase):
    def read(self, name):
        return (self.work / "store/latest" / name).read_text()

    def results(self):
        (results,) = read_edn(self.read("results.edn"))
        return results

    def history(self):
        return [event for event in read_edn(self.read("history.edn")) if event["process"] != "nemesis"]

    def values(self, kind, f):
        return [event["value"] for event in self.history() if (event["type"], event["f"]) == (kind, f)]


class Layout(Store):
    def test_files_and_links(self):
        said = self.maelstrom("echo", SMALL)
        folder = os.readlink(self.work / "store/latest")
        self.assertRegex(folder, r"^echo/\d{8}T\d{6}\.\d{3}(Z|[+-]\d{4})$")
        for link in ("current", "echo/latest"):
            self.assertEqual((self.work / "store" / link).resolve(), self.work / "store" / folder)
        for node in ("n0", "n1"):
            self.assertRegex(self.read(f"node-logs/{node}.log"), rf'^got {{.*"node_id": "{node}".*}}\n$')
        self.assertEqual(self.read("jepsen.log"), said)
        self.assertTrue(xml.etree.ElementTree.fromstring(self.read("messages.svg")).tag.endswith("svg"))
        self.assertTrue(self.read("results.edn").endswith("\n :valid? true}\n"))
        self.assertRegex(self.read("results.edn"), r"\n {7}:servers {:send-count \d+,\n(.*\n){2} {17}:msgs-per-op ")

    def test_the_history_as_a_table(self):
        self.maelstrom("lin-kv", f"{SMALL} --nemesis partition")
        rows = [read_edn(line) for line in self.read("history.txt").splitlines()]
        columns = ("process", "type", "f", "value", "error")
        self.assertEqual(rows, [[event[key] for key in columns if key in event]
                                for event in read_edn(self.read("history.edn"))])
        self.assertRegex(self.read("history.txt"), r"(?m)^\d+\t:info\t:\w+\t\[.*\]\t:net-timeout$")

    def test_a_node_that_crashes_leaves_its_log(self):
        self.script("node.py", "raise SystemExit('no luck')")
        self.shell("dlab maelstrom test -w broadcast --bin node.py --node-count 1", 1)
        self.assertEqual(self.read("node-logs/n0.log"), "no luck\n")
        self.assertEqual((self.results()["valid?"], self.results()["workload"]["valid?"]), (False, "unknown"))

    def test_of_several_tests_the_last_is_kept(self):
        self.maelstrom("echo", f"{SMALL} --test-count 3")
        self.assertEqual(len(list(self.work.glob("store/echo/2*"))), 1)
        self.assertIn("seed 3,", self.shell("dlab replay"))


def counted_as(event):
    """Error 20 for a read of lin-kv is a read of nil in the history, but a failure in Maelstrom's counts."""
    is_read = (event["type"], event["f"]) == ("ok", "read")
    is_nil = is_read and isinstance(event["value"], list) and None in event["value"]
    return "fail" if is_nil else event["type"], event["f"]


class Results(Store):
    def test_counts_agree_with_the_history(self):
        for workload in ("echo", "unique-ids", "broadcast", "g-set", "pn-counter", "lin-kv", "kafka",
                         "txn-list-append"):
            with self.subTest(workload):
                self.maelstrom(workload, f"{SMALL} --nemesis partition --nemesis-interval 1")
                results, events = self.results(), collections.Counter(map(counted_as, self.history()))
                self.assertEqual({f: [stats[key] for key in ("count", "ok-count", "fail-count", "info-count")]
                                  for f, stats in results["stats"]["by-f"].items()},
                                 {f: [events[kind, f] for kind in ("invoke", "ok", "fail", "info")] for _, f in events})
                stats = results["stats"]
                self.assertAlmostEqual(results["availability"]["ok-fraction"], stats["ok-count"] / stats["count"], 6)
                self.assertEqual({results["valid?"], *(results[key]["valid?"] for key in results if key != "valid?")},
                                 {True})

    def test_messages(self):
        self.maelstrom("unique-ids", SMALL)
        invoked = [event["node"] for event in self.history() if event["type"] == "invoke"]
        net, clients, servers = self.results()["net"], 2 * (len(invoked) + 2), 2 * invoked.count("n1")
        self.assertEqual(net["clients"], dict.fromkeys(("send-count", "recv-count", "msg-count"), clients))
        self.assertEqual((net["servers"]["msg-count"], net["all"]["recv-count"]), (servers, clients + servers))
        self.assertAlmostEqual(net["servers"]["msgs-per-op"], servers / len(invoked), 6)
        self.assertAlmostEqual(net["all"]["msgs-per-op"], (clients + servers) / len(invoked), 6)

    def test_a_request_that_is_forwarded_unchanged_is_a_message_between_servers(self):
        self.maelstrom("unique-ids", SMALL, "relays")
        forwarded = [event["node"] for event in self.history() if event["type"] == "invoke"].count("n1")
        self.assertGreater(forwarded, 0)
        self.assertEqual(self.results()["net"]["servers"]["msg-count"], forwarded)

    def test_lost_elements(self):
        self.maelstrom("broadcast", SMALL, "local", status=1)
        workload, last_read = self.results()["workload"], self.values("ok", "read")[-1]
        self.assertEqual(workload["lost"], sorted(set(self.values("ok", "broadcast")) - set(last_read)))
        self.assertEqual((workload["valid?"], workload["stable-count"]), (False, len(last_read)))
        self.assertEqual(list(workload["stable-latencies"]), [0, 0.5, 0.95, 0.99, 1])
        self.assertEqual(workload["stable-latencies"][1], workload["worst-stale"][0]["stable-latency"])
        self.assertIn("no element is lost", self.results()["dlab"]["rule"])

    def test_duplicate_ids(self):
        self.maelstrom("unique-ids", SMALL, "twice", status=1)
        repeated = {key: n for key, n in collections.Counter(self.values("ok", "generate")).items() if n > 1}
        workload = self.results()["workload"]
        self.assertEqual((workload["valid?"], workload["duplicated-count"]), (False, len(repeated)))
        self.assertLessEqual(workload["duplicated"].items(), repeated.items())

    def test_counters(self):
        self.maelstrom("pn-counter", SMALL, "local", status=1)
        workload, total = self.results()["workload"], sum(self.values("ok", "add"))
        self.assertEqual(workload["acceptable"], [[total, total]])
        self.assertEqual(sorted(workload["final-reads"]), sorted(self.values("ok", "read")[-4:]))

    def test_the_key_that_is_not_linearizable(self):
        self.maelstrom("lin-kv", "--node-count 2 --concurrency 2n --time-limit 3 --rate 30", "local", status=1)
        self.assertEqual(self.results()["workload"], {"valid?": False, "failures": [0]})
        self.shell("dlab check store/latest/history.edn -c linearizable", 1)

    def test_the_anomaly_has_elles_name(self):
        self.assertIn("(Elle: incompatible-order)", self.maelstrom("txn-list-append", SMALL, "local", status=1))
        self.assertEqual(self.results()["workload"], {"valid?": False, "anomaly-types": ["incompatible-order"]})

    def test_too_little_availability(self):
        self.maelstrom("unique-ids", f"{SMALL} --nemesis partition --availability total", status=1)
        self.assertEqual([self.results()[key]["valid?"] for key in ("stats", "availability", "workload")],
                         [True, False, "unknown"])


class ExistingFiles(Store):
    def test_earlier_tests_stay(self):
        old = self.work / "store/echo/20230101T120000.000Z"
        old.mkdir(parents=True)
        (old / "results.edn").write_text("old")
        (self.work / "store/latest").symlink_to("echo/20230101T120000.000Z")
        self.maelstrom("echo", SMALL)
        self.maelstrom("echo", SMALL, "twice", status=1)
        self.assertEqual([(path.name, path.read_text()) for path in old.iterdir()], [("results.edn", "old")])
        self.assertEqual(len(list(self.work.glob("store/echo/2*"))), 3)
        self.assertFalse(self.results()["valid?"])

    def test_only_links_are_replaced(self):
        (self.work / "store").mkdir()
        (self.work / "store/latest").write_text("mine")
        self.assertIn("store/latest is not a symbolic link", self.maelstrom("echo", SMALL))
        self.assertEqual((self.work / "store/latest").read_text(), "mine")
        self.assertTrue((self.work / "store/current/results.edn").exists())

    def test_a_file_named_store(self):
        (self.work / "store").write_text("mine")
        self.assertIn("warning", self.maelstrom("echo", SMALL))
        self.assertEqual((self.work / "store").read_text(), "mine")

    def test_a_read_only_folder(self):
        for source in (BUILD / "dlab", WORKLOADS):
            shutil.copy(source, self.work)
        self.work.chmod(0o555)
        self.addCleanup(self.work.chmod, 0o755)
        user = "setpriv --reuid 65534 --regid 65534 --clear-groups " * (os.geteuid() == 0)
        python = shlex.quote(shutil.which("python3", path="/usr/bin") or sys.executable)
        command = f"SENDS_DONE=1 {user}./dlab maelstrom test -w echo {SMALL} --bin {python} -- workloads.py echo"
        self.assertRegex(self.shell(command), "warning: the run is not stored(.|\n)*The test passed")
        self.assertNotIn("dlab replay", self.shell(f"{command} twice", 1))


if __name__ == "__main__":
    main()
