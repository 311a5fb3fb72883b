#!/usr/bin/env python3
"""Live checks under the values of real programs: they stay on, blame no correct node, and still find a stale read."""
import json
import re
import sys

from harness import ROOT, SOAK, dlab, run_functions
from serving import Server

sys.path.insert(1, str(ROOT / "tests/labs"))
from lab import Lab
from soak import nodes_of

FORGETFUL = "python3", ROOT / "tests/labs/forgetful_node.py"
NOTICE = re.compile("^(?:Rule broken|Stopped checking|Still checking|A correct node).*", re.M)
TIMESTAMP = 1798761600123456789
VALUES = ["https://example.org/a?b=1", "2027-01-04", "01234", 9.99, 0.1 + 0.2, True, [1, "a"], {"b": 1, "a": [2.0]},
          TIMESTAMP, "9.5", ""]
ORDERS = [(key, amount) for amount in (5, 9.99, 5, {"sum": 5}, 9.99, 5) for key in "ab"]


def request(node, kind, **fields):
    return f"{node} {json.dumps({'type': kind, **fields})}"


def wrong(lab, name):
    return "python3", ROOT / "tests/wrong" / lab / f"{name}.py"


def notices(lab, node, lines, *options):
    """What dlab says about its checks, in order and without repeats."""
    output = dlab("run", lab, "-f", "sim", *options, *(("--", *node) if node else ()),
                  typed="\n".join([*lines, "go 100", "state", ""])).stdout
    assert "no answer" not in output, output
    return list(dict.fromkeys(re.findall(NOTICE, output)))


def store_values():
    for number, value in enumerate(VALUES):
        key = dict(key=number, session="s")
        yield request("n1", "write", **key, seq=4 * number + 1, value=value)
        yield request("n1", "read", **key, seq=4 * number + 2)
        yield request("n1", "cas", **key, seq=4 * number + 3, **{"from": value, "to": [value]})
        yield request("n1", "read", **key, seq=4 * number + 4)


def send_orders():
    for seq, (key, amount) in enumerate(ORDERS, 1):
        yield request("n1", "send", key=key, msg=amount, producer="shop", seq=seq)
        yield request("n1", "send", key="c", msg=amount)
    yield request("n1", "poll", offsets=dict.fromkeys("abc", 0))


def correct_nodes_pass(lab_id):
    """The gateway finds the leader, which not every design reports."""
    bodies = [json.loads(line.partition(" ")[2]) for line in (send_orders() if lab_id == "kafka" else store_values())]
    row, = (row for row in json.loads(dlab("list --json").stdout)["labs"] if row["id"] == lab_id)
    lab = Lab(row)
    nodes = [node for *node, only_part in nodes_of(lab) if not only_part]
    for name, language, source in nodes if SOAK else nodes[:1]:
        with Server(".", lab_id, "-f", "sim", "-n", 3, "--", *lab.build(language, source)[0]) as server:
            server.type("go 2s")
            for body in bodies:
                reply = server.post(f"/{body['type']}", **body)
                assert reply.status in (200, 400, 404, 409), (name, body, reply)  # some accept only numbers and strings
            server.type()
            assert not re.findall(NOTICE, server.output), (name, re.findall(NOTICE, server.output))


def a_planted_bug_is_named(lab, number):
    _, node, ordinary, attack, *options = PLANTED[number]
    said = notices(lab, node, [*ordinary, *attack.split(";")], *options)
    assert said and said[-1].startswith("Rule broken") and not any("Stopped" in line for line in said), said


def a_doubt_covers_one_key_and_names_its_request(first, second):
    lines = [f"n1 {first}", f"n1 {second}", "n1 write key=7 value=1", "n1 write key=7 value=2 lose=true"]
    said = notices("raft-kv", (*FORGETFUL, "kv"), [*lines, "n1 read key=7"], "-n", 1)
    assert f'"type":"{second.split()[0]}"' in said[0] and said[0].startswith("Still checking"), said
    assert said[-1].startswith("Rule broken"), said


def a_refused_request_stops_no_check(lab, number):
    _, node, ordinary, attack, *options = PLANTED[number]
    refused = [f"n1 {line} refuse=true" for line in REFUSED[lab]]
    said = notices(lab, node, [*ordinary, *refused, *attack.split(";")], *options)
    assert len(said) == len(notices(lab, node, [*ordinary, *attack.split(";")], *options)), said
    assert said[-1].startswith("Rule broken"), said


def a_rounded_number_is_no_violation():
    rounds = ("import dlab; n, s = dlab.Node(), {};"
              "n.on('%s', lambda m: (s.update(v=int(float(m['body']['value']))), n.reply(m, dict(type='%s_ok'))));"
              "n.on('%s', lambda m: n.reply(m, dict(type='%s_ok', value=s['v']))); n.run()")
    for lab, write, read, key, last in ("raft-kv", "write", "read", 1, None), ("shard", "put", "get", "a", "Stopped"):
        code = f"import sys; sys.path.insert(0, '{ROOT}/core/sdk/python');" + rounds % (write, write, read, read)
        lines = [request("n1", write, key=key, value=TIMESTAMP), request("n1", read, key=key)]
        said = notices(lab, ("python3", "-c", code), lines, "-n", 1)
        assert (said[-1].split()[0] if said else None) == last and all(str(TIMESTAMP) in line for line in said), said


QUORUM = "-n", 3, "--set", "n=3", "--set", "r=2", "--set", "w=2"
CART = [request("n1", "put", key="cart", value=bits) for bits in (1 << 39, 3, 3, TIMESTAMP)]
COUNTS = [request("n1", "put", key=word, value=count) for word, count in (("the", 9), ("1984", 9), ("t", TIMESTAMP))]
PAYROLL = [request("n1", "transfer", **{"from": 0}, to=to, amount=25) for to in (1, 2, 1, 2)]
CHAT = [request("n1", "say", text=text) for text in ("ok", "2027-01-04", "ok")]
TRANSACTIONS = [request("n1", "txn", txn=[["w", 2, 5]])] * 2
PLANTED = [
    ("raft-kv", (*FORGETFUL, "kv"), [*store_values()], "n1 write key=1 value=8 lose=true;n1 read key=1", "-n", 1),
    ("quorum", wrong("quorum", "reads_itself"), CART, "isolate n3;n1 put key=k value=1;n3 get key=k", *QUORUM),
    ("shard", wrong("shard", "first_value_stays"), COUNTS, "n1 put key=the value=10;n1 get key=the", "-n", 3),
    ("kafka", wrong("kafka", "ignores_seq"), ["go 2s", *send_orders()],
     ";".join(["n1 send key=a msg=5 producer=shop seq=99"] * 2), "-n", 3),
    ("kafka", (*FORGETFUL, "kafka"), [*send_orders()], "kill n1;start n1;go 100;n1 send key=a msg=5", "-n", 1),
    ("two-phase-commit", wrong("two-phase-commit", "reads_cached_balance"), PAYROLL,
     "n1 read;n1 transfer from=0 to=1 amount=25;go 1s;isolate n2;n1 read", "-n", 4),
    ("chat", (*FORGETFUL, "chat"), CHAT, "n1 read;n1 say text=ok lose=true;n1 read", "-n", 1),
    ("txn", (*FORGETFUL, "txn-rw-register"), TRANSACTIONS,
     'n1 txn txn=[["w",1,5],["w",2,6]];kill n1;start n1;go 100;n1 txn txn=[["r",1,null]]', "-n", 1,
     "--set", "isolation=strict-serializable"),
]
# Each would stop or limit the check of its lab's planted bug, if a node executed it.
REFUSED = {"raft-kv": ["write key=1 value=null", 'read key="1"', "write key=1 value=2 create_if_not_exists=true",
                       "write key=1 value=3 session=s seq=1"],
           "kafka": ["send key=a msg=6 producer=shop seq=1", "send key=a msg=6 producer=shop seq=200"],
           "txn": ['txn txn=[["w",1,7],["w",1,7]]']}
DOUBTS = [("write key=1 value=1", 'cas key=1 from="1" to=2'), ("write key=1 value=1", 'read key="1"'),
          ("write key=1 value=1", "cas key=1 from=true to=2"), ("write key=1 value=1", "write key=1 value=null")]

if __name__ == "__main__":
    run_functions([*((correct_nodes_pass, lab) for lab in ("raft-kv", "paxos", "vr", "zab", "kafka")),
                   *((a_planted_bug_is_named, row[0], number) for number, row in enumerate(PLANTED)),
                   *((a_doubt_covers_one_key_and_names_its_request, *row) for row in DOUBTS),
                   *((a_refused_request_stops_no_check, row[0], number) for number, row in enumerate(PLANTED)
                     if row[0] in REFUSED and row[1][:2] == FORGETFUL),
                   (a_rounded_number_is_no_violation,)])
