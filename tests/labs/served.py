#!/usr/bin/env python3
"""Serves each lab's reference solution, and sends it every request that the lab declares.

    served.py [-f FABRIC] [LAB...]

First come the commands of `GET /`, which must all succeed. Then the requests are repeated with other keys, and with
each kind of value that their fields allow. Every request must reach the right node, and no check may stop.
Only the checks of transactions leave out a key, the one that gets a value twice.
"""
import argparse
import json
import re
import shlex
import sys
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from harness import dlab, tally  # noqa: E402
from serving import Server, curl, eventually  # noqa: E402
from tiers import lab_ids  # noqa: E402

ALL, N1, NOT_N1 = {None}, {"n1"}, {f"n{k}" for k in range(2, 20)}
BANK = {"transfer read": N1, "balance": lambda body: {f"n{2 + body['account'] % 3}"}}
# Where the lessons send each request. Any node will do for the others.
RECEIVERS = {
    "cache": {"put get": {"n1", "n2"}},
    "clock-sync": {"bounds read_time": NOT_N1},
    "dag": {"define collect stages cache": N1},
    "dfs": {"allocate commit locate": N1, "write": lambda body: body["nodes"][:1], "read": lambda body: body["nodes"]},
    "exactly-once": {"add read": NOT_N1},
    "generals": {"agree": ALL},
    "hotstuff": {"add read": ALL},
    "lock": {"enqueue release held": NOT_N1, "znodes write": N1},
    "mapreduce": {"count index": N1},
    "pbft": {"add read": ALL},
    "reconcile": {"create update delete list watch": N1},
    "resilience": {"call": N1, "work tune": NOT_N1},
    "saga": {"book book_tcc status": N1, "buy refund stock try_reserve confirm cancel": {"n2", "n3", "n4"}},
    "shard": {"join leave place": N1},
    "shard-kv": {"query join leave move": {"n1", "n2", "n3"}, "read write cas keys": NOT_N1 - {"n2", "n3"}},
    "sidecar": {"update call": N1, "work tune": NOT_N1},
    "snapshot": {"restore": ALL},
    "spanner": {"timestamp": N1, "read prewrite commit rollback": lambda body: {f"n{1 + body['key'] % 4}"}},
    "stream": {"event checkpoint": NOT_N1, "results has_checkpoint commit": N1},
    "tendermint": {"add read": ALL},
    "three-phase-commit": BANK,
    "two-phase-commit": BANK,
}
# Further clusters, for the requests that the default one does not offer.
VARIANTS = {
    "crdt": [("--set", f"crdt={kind}") for kind in ("pn-counter", "lww-register", "rga")],
    "kademlia": [("-n", "8")],
    "shard": [("--set", "strategy=directory")],
}
# Their lessons allow fewer values than the types of their fields, so a node may reply with error 12.
FEWER_VALUES = "raft", "raft-kv"

TEXTS = ["oslo", "2027-01-04", "01234", "9.99", "caf\u00e9 \"au\" lait", "oslo"]
NUMBERS = [7, 0, -3, 20270104, 1798761600123456789, 7]
VALUES = {"text": TEXTS, "int": NUMBERS,
          "any": [7, *TEXTS[1:-1], 9.99, True, [1, "a"], {"b": 1, "a": [2.5]}, NUMBERS[-2], 7]}
VALUE_FIELDS = "value msg echo text command email data message element".split()
AMOUNTS, AMOUNT_FIELDS = [1, 25, 2, 3, 4, 1], ["amount", "delta"]
KEYS = {"int": range(5), "text": ["a", "user:7", "2027-01-04", "17", "caf\u00e9"],
        "any": [1, "b", "2027-01-04", -2, 9.5]}
KEY_FIELDS = ["key", "account", "lock"]
ROUNDS = 11  # so that the first key gets its first value again


def fields_of(call):
    return dict(re.findall(r"(\w+)\??:(\S+?)(?= |}$)", call["ask"]))


def request_of(command, calls):
    """The type and the fields of a printed command."""
    words = shlex.split(command)
    kind = next(word for word in words if "/" in word).rpartition("/")[2]
    body = {}
    for data in (words[i + 1] for i, word in enumerate(words) if word == "-d"):
        name, _, text = data.partition("=")
        is_text = fields_of(calls[kind]).get(name) == "text" or not re.fullmatch(r"-?\d+|true|false", text)
        body.update(json.loads(data) if data[0] == "{" else {name: text if is_text else json.loads(text)})
    return kind, body


def varied(call, body, turn):
    """The request with this round's keys and values; None if it has neither."""
    def pick(values):
        return values[turn % len(values)] if turn < ROUNDS - 1 else values[0]

    changes = {}
    for name, kind in fields_of(call).items():
        if name in KEY_FIELDS and kind in KEYS:
            changes[name] = pick(KEYS[kind])
        elif name in AMOUNT_FIELDS and name in body:
            changes[name] = pick(AMOUNTS)
        elif kind in VALUES and name in body and (name in VALUE_FIELDS or call["ask"].startswith("cas ")):
            changes[name] = pick(VALUES[kind])
    if "txn" in body:
        changes["txn"] = [[body["txn"][0][0], 20 + turn % (ROUNDS - 1), pick(NUMBERS)], ["r", 20, None]]
    if changes and "id" in body:
        changes["id"] = 1000 + turn
    if "start_ts" in body:
        changes.update({name: 10 + turn for name in ("start_ts", "commit_ts") if name in body}, key=100 + turn)
    return {**body, **changes} if changes else None


class Client:
    def __init__(self, server, lab, calls):
        self.server, self.lab, self.calls = server, lab, calls

    def send(self, kind, body, may_refuse):
        """A read may have to wait for what earlier requests have started."""
        call = self.calls[kind]
        replies = [self.server.post(f"/{kind}", **body)]
        if replies[0].status == 503 and call["effect"] == "read":
            eventually(lambda: replies.append(self.server.post(f"/{kind}", **body)) or replies[-1].status != 503)
        reply = replies[-1]
        refusals = re.findall(r"(\d+):", call["errors"] or "") if may_refuse else []
        refusals += ["12"] if may_refuse and self.lab in FEWER_VALUES else []
        assert reply.status == 200 or (reply.status < 500 and str(reply.body["code"]) in refusals), (kind, body, reply)
        for kinds, nodes in RECEIVERS.get(self.lab, {}).items():
            if kind in kinds.split():
                assert reply.node in (nodes(body) if callable(nodes) else nodes), (kind, body, reply)


def try_cluster(server, lab, calls, is_set_up):
    """Returns the types that it offers."""
    commands = re.findall(r"^  (curl .*)", server.request("GET", "/").body, re.M)
    requests = [request_of(command, calls) for command in commands]
    if not is_set_up:
        return {kind for kind, body in requests if kind == "join" and server.post("/join", id=body["id"]).status == 200}
    client = Client(server, lab, calls)
    for kind, body in requests:
        client.send(kind, body, may_refuse=False)
    for turn in range(ROUNDS):
        for kind, body in requests:
            if changed := varied(calls[kind], body, turn):
                client.send(kind, changed, may_refuse=True)
    return {kind for kind, _ in requests}


def every_request_works(lab, fabric, folder):
    calls = {call["ask"].split()[0]: call for call in LABS[lab]["calls"]}
    assert all(call["effect"] for call in calls.values()), "a request does not declare its use"
    offered = set()
    for words in (), *VARIANTS.get(lab, []):
        with Server(folder, lab, "--fabric", fabric, *words) as server:
            offered |= try_cluster(server, lab, calls, is_set_up="-n" not in words)
            server.type()
            notices = re.findall("^(?:Rule broken|Stopped checking|.*no longer for the key).*", server.output, re.M)
            assert [line for line in notices if "txn" not in calls or "the key 20:" not in line] == [], notices
            assert server.stop() == 0, server.output
    assert offered == set(calls), set(calls) - offered


def the_printed_commands_work_with_a_full_trace(lab, fabric, folder):
    with Server(folder, lab, "--fabric", fabric, env={"DLAB_TRACE_LIMIT": "1"}) as server:
        assert len(server.commands) == 2, server.output
        for command in server.commands:
            reply = curl(command)
            assert reply.status == 200, f"{command}\n{reply}"
        assert server.stop() == 0, server.output


if __name__ == "__main__":
    parser = argparse.ArgumentParser()
    parser.add_argument("-f", "--fabric", default="sim")
    parser.add_argument("labs", nargs="*", default=lab_ids())
    options = parser.parse_args()
    LABS = {row["id"]: row for row in json.loads(dlab("list", "--json").stdout)["labs"]}
    for name in options.labs:
        if name == "sockets":
            tally.skip(name, "its nodes take no JSON requests")
            continue
        for check in every_request_works, the_printed_commands_work_with_a_full_trace:
            with tempfile.TemporaryDirectory() as scratch:
                tally.attempt(f"{name}: {check.__name__}", check, name, options.fabric, scratch)
    tally.finish()
