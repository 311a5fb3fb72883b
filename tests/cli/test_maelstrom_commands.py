#!/usr/bin/env python3
"""Command lines from Maelstrom's documentation and from Gossip Glomers work as they are, also when pasted from a page.

DLAB_SOAK=1 runs them for their full time and --test-count.
"""
import sys

from harness import SOAK, main

sys.dont_write_bytecode = True
from maelstrom_case import ShellCase, needs_virtual_time

GRID = "--time-limit 20 --rate 100 --node-count 25"
RAFT = "--node-count 3 --concurrency"
PARTITION = "--nemesis partition"
# Every combination of options in Maelstrom's tutorial, README and demos, and in the challenges.
DOCUMENTED = {
    "echo": ["", "--time-limit 5", "--nodes n1 --time-limit 10", "--nodes n1 --time-limit 10 --log-stderr",
             "--node-count 1 --time-limit 10 --log-stderr", "--node-count 3 --time-limit 60"],
    "unique-ids": [f"--time-limit 30 --rate 1000 --node-count 3 --availability total {PARTITION}"],
    "broadcast": ["--time-limit 5 --log-stderr", "--time-limit 5 --rate 10", "--time-limit 20 --rate 100",
                  "--node-count 2 --time-limit 20 --rate 10 --log-stderr", f"--time-limit 10 {PARTITION} --log-stderr",
                  f"--time-limit 20 --topology tree4 {PARTITION}",
                  f"--node-count 5 --time-limit 20 --rate 10 {PARTITION}",
                  GRID, f"{GRID} --latency 100", f"{GRID} --topology line", f"{GRID} --topology line --latency 10",
                  f"{GRID} --topology grid --latency 10", f"{GRID} --topology total --latency 100",
                  f"{GRID} --topology grid --latency 100 --latency-dist exponential",
                  f"{GRID} --topology tree4 --latency 100"],
    "g-set": ["", "--time-limit 10 --rate 100", f"--time-limit 30 --rate 10 {PARTITION}",
              "--node-count 2 --concurrency 2n --time-limit 20 --rate 10 --log-stderr"],
    "g-counter": ["--time-limit 20 --rate 10", f"--node-count 3 --rate 100 --time-limit 20 {PARTITION}"],
    "pn-counter": ["--time-limit 20 --rate 10", f"--time-limit 30 --rate 10 {PARTITION}"],
    "lin-kv": ["--time-limit 10 --rate 10 --node-count 1 --concurrency 2n", f"--time-limit 10 {RAFT} 2n",
               f"--time-limit 10 {RAFT} 2n --rate 0 --log-stderr", f"--time-limit 10 {RAFT} 2n --rate 100",
               "--node-count 4 --concurrency 2n --time-limit 20 --rate 100 --log-stderr",
               f"--time-limit 60 {RAFT} 2n --rate 1 {PARTITION}",
               f"--time-limit 60 {RAFT} 10n --rate 100 {PARTITION} --nemesis-interval 3 --test-count 5",
               f"{RAFT} 4n --rate 30 --time-limit 60 {PARTITION} --nemesis-interval 10 --test-count 10"],
    "kafka": ["--node-count 2 --concurrency 2n --time-limit 20 --rate 1000"],
    "txn-list-append": ["--time-limit 10 --log-stderr --node-count 1", "--time-limit 10 --node-count 2 --rate 1",
                        "--time-limit 30 --node-count 1 --concurrency 10n --rate 100",
                        "--time-limit 10 --node-count 2 --rate 100 --consistency-models serializable"],
    "txn-rw-register": ["--node-count 1 --time-limit 20 --rate 1000 --concurrency 2n --consistency-models "
                        "read-uncommitted --availability total",
                        "--node-count 2 --concurrency 2n --time-limit 20 --rate 1000 --consistency-models "
                        f"read-committed --availability total {PARTITION}"],
}
DASHES = "\u2010\u2011\u2012\u2013\u2014\u2015\u2212\ufe58\ufe63\uff0d"
ASKS_SERVICES = r'''
import json, sys
IDS = ["text", "", -1, 1.5, 2 ** 70, [1, "a"], {"n": 1}, False]
REQUESTS = {"lin-tso": {"type": "ts"}, "lin-kv": {"type": "read", "key": 0}, "seq-kv": {"type": "nonsense"},
            "lww-kv": {"type": "write", "key": 0, "value": 0}}
def send(dest, **body):
    print(json.dumps({"src": "n0", "dest": dest, "body": body}), flush=True)
def receive():
    return json.loads(next(sys.stdin))
init = receive()
for service, request in REQUESTS.items():
    for msg_id in IDS:
        send(service, msg_id=msg_id, **request)
        assert json.dumps(receive()["body"]["in_reply_to"]) == json.dumps(msg_id)
send(init["src"], type="init_ok", in_reply_to=1)
while request := receive():
    send(request["src"], type="generate_ok", in_reply_to=request["body"]["msg_id"], id=request["id"])
'''


def shortened(options):
    """A later option overrides an earlier one."""
    if SOAK:
        return options
    options = options.replace("--node-count 25", "--node-count 6") if "--topology" in options else options
    return f"{options} --test-count 1" + " --time-limit 2" * ("--rate 100" in options)


class Documented(ShellCase):
    def test_every_combination_of_options(self):
        for workload, lines in DOCUMENTED.items():
            for options in lines:
                with self.subTest(workload=workload, options=options):
                    # Only a node that asks no other node is totally available.
                    flaw = "local" if "--availability total" in options and PARTITION in options else ""
                    self.maelstrom(workload, shortened(options), flaw)

    def test_other_subcommands_say_what_to_do(self):
        self.maelstrom("lin-kv", "--node-count 1 --concurrency 2n --time-limit 5 --rate 20")
        for words, advice in [("serve -p 8080", "dlab export --as html -o run.html"), ("doc", "dlab guide maelstrom"),
                              ("analyze", "dlab check store/latest/history.edn"), ("demo", "dlab demo")]:
            self.assertIn(f"`{advice}`", self.shell(f"dlab maelstrom {words}", 2))
            self.shell(advice)
        self.assertIn("--nemesis-interval", self.shell("dlab maelstrom test --help"))


class Options(ShellCase):
    def test_rate_zero_runs_the_nodes_without_requests(self):
        said = self.maelstrom("lin-kv", "--node-count 3 --time-limit 5 --rate 0 --log-stderr")
        self.assertRegex(said, r'n2: got {"type": "init"')
        self.assertIn("no request is sent", said)
        self.assertRegex(self.shell("dlab replay --json"), r'"t_ns":5000000000,"kind":"verdict"')
        self.assertEqual((self.work / "store/latest/history.edn").read_text(), "")
        self.shell("dlab maelstrom test --rate 0 --bin false", 1)

    def test_values_that_maelstrom_does_not_limit(self):
        small = "--node-count 1 --time-limit 3 --rate 20"
        for workload in ("txn-rw-register", "kafka"):
            self.maelstrom(workload, f"{small} --key-count 1 --max-writes-per-key 5000000")
            self.maelstrom(workload, f"{small} --key-count 9000000000 --max-writes-per-key 9000000000")
        self.maelstrom("echo", f"{small} --nemesis 'partition, partition' --nemesis-interval 1e12 --availability 9/10")
        self.maelstrom("echo", "--node-count 1 --time-limit 0.001 --rate 1e12")
        self.maelstrom("echo", f"{small} --test-count 5000000", "twice", status=1)

    def test_the_load_lasts_longer_than_an_hour(self):
        self.maelstrom("echo", "--node-count 1 --time-limit 100000 --rate 0.002")
        last = (self.work / "store/latest/history.edn").read_text().splitlines()[-1]
        self.assertGreater(int(last.split(":time ")[1].split(",")[0]), 90000 * 10 ** 9)

    def test_ways_to_name_the_nodes(self):
        (self.work / "nodes").write_text("n1\r\nn2\n")
        for options in ("--nodes 'n1, n2'", "-n n1 --node n2", "--nodes-file nodes"):
            self.assertIn('"node_ids": ["n1", "n2"]', self.maelstrom("echo", f"{options} --time-limit 2 --log-stderr"))

    def test_options_for_ssh_are_ignored(self):
        self.maelstrom("echo", "--username ann --no-ssh --password=x --leave-db-running --nodes n1 --time-limit 2")

    def test_pasted_dashes(self):
        self.script("a\u2013node", "raise SystemExit(1)")
        spellings = [f"{dash}nemesis" for dash in DASHES] + ["\u2013-nemesis", "-\u2013nemesis", "\u2013\u2013nemesis"]
        for nemesis in spellings:
            said = self.shell(f"dlab maelstrom test \u2013w lin\u2011kv \u2014bin a\u2013node --node\u2011count=1 "
                              f"{nemesis} partition \u2014 \u2013x", 1)
            self.assertIn("test -w lin-kv --bin 'a\u2013node' --node-count 1 --nemesis partition "
                          "--seed 1 -- '\u2013x'", said)

    def test_other_commands_name_the_dash(self):
        self.assertRegex(self.shell("dlab test echo \u2013-seed 3", 2), r"long dash \(U\+2013\).* as --seed\n")
        self.assertRegex(self.shell("dlab shrink \u2014j 2", 2), r"long dash \(U\+2014\).* as -j\n")
        self.assertIn("long dash", self.shell("dlab \u2014version", 2))

    @needs_virtual_time
    def test_services_copy_any_msg_id(self):
        self.script("node.py", ASKS_SERVICES)
        self.shell("dlab maelstrom test -w unique-ids --bin node.py --node-count 1 --time-limit 3")

    def test_etcd_copies_any_msg_id(self):
        self.script("node.py", r'''
import sys
for line in sys.stdin:
    if '"init"' in line:
        print('{"src":"n1","dest":"c0","body":{"type":"init_ok","in_reply_to":1}}')
        print('{"src":"n1","dest":"etcd","body":{"type":"kv/range","key":"YQ==","msg_id":"first"}}')
    print('{"dest":"dlab","body":{"type":"done"}}', flush=True)
''')
        self.shell("dlab run -n 1 --etcd --fabric sim -- ./node.py", typed="go 100\n")
        self.assertIn('"in_reply_to":"first"', self.shell("dlab replay --json"))


if __name__ == "__main__":
    main()
