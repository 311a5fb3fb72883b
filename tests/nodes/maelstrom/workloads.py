#!/usr/bin/env python3
"""A node without the SDK for every Maelstrom workload. usage: workloads.py WORKLOAD [FLAW]

The first node keeps all state, and the others forward to it. FLAW is one of:
  behind  a node returns the logs of every second key only, and its peer the others, which is no error
  busy    an echo request makes it compute for ever, with a system call now and then
  custom  some successful cas requests get error 1000, which leaves the outcome open and so is no error
  epoch   it exits if the date is before 2030
  forgets after 40 messages, every read or poll gets error 20
  hides   no poll returns a log whose key is below 40
  local   every node keeps its own state
  nulls   after 40 messages, every read returns null
  padded  forwarded requests carry 200 kB, which is no error
  quiet   a poll of no keys, and a question about a key without a commit, get no reply, which is no error
  relays  a request is forwarded unchanged, and its reply names the node that the client asked, which is no error
  reads   a transaction's reply leaves out its writes
  twice   an ID or a message's offset is given out twice
With SENDS_DONE in its environment, it runs in lockstep.
"""
import json
import os
import sys
import time

workload, flaw = sys.argv[1], sys.argv[2] if len(sys.argv) > 2 else None
me = owner = None
values, store, committed, waiting = [], {}, {}, {}


def send(dest, body, src=None):
    print(json.dumps({"src": src or me, "dest": dest, "body": shown(body) if dest[0] == "c" else body}), flush=True)


def register(kind, body):
    key = body["key"]
    if kind != "write" and key not in store:
        return {"type": "error", "code": 20}
    if kind == "read":
        return {"value": store[key]}
    if kind == "cas" and store[key] != body["from"]:
        return {"type": "error", "code": 22}
    store[key] = body["to" if kind == "cas" else "value"]
    return {"type": "error", "code": 1000} if flaw == "custom" and kind == "cas" and body["to"] % 2 else {}


def log(kind, body):
    if kind == "send":
        store.setdefault(body["key"], []).append(body["msg"])
        return {"offset": 0 if flaw == "twice" else len(store[body["key"]]) - 1}
    if kind == "poll":
        return {"msgs": {key: list(enumerate(store.get(key, [])))[start:] for key, start in body["offsets"].items()}}
    if kind == "commit_offsets":
        committed.update(body["offsets"])
        return {}
    return {"offsets": {key: committed[key] for key in body["keys"] if key in committed}}


def transaction(operations):
    for kind, key, value in operations:
        if kind != "r":
            store[key] = store.get(key, []) + [value] if kind == "append" else value
        yield [kind, key, store.get(key) if kind == "r" else value]


def execute(kind, body):
    if flaw == "epoch" and time.gmtime().tm_year < 2030:
        sys.exit("the timestamp is negative")
    while flaw == "busy":
        os.urandom(1 + sum(range(200000)) % 2)
    if workload == "lin-kv":
        return register(kind, body)
    if workload == "kafka":
        return log(kind, body)
    if kind == "txn":
        return {"txn": [step for step in transaction(body["txn"]) if flaw != "reads" or step[0] == "r"]}
    if kind == "echo":
        return {"echo": "?" if flaw else body["echo"]}
    if kind == "read" and workload == "broadcast":
        return {"messages": values or None}  # as Go writes an empty slice
    if kind == "read":
        return {"value": values if workload == "g-set" else sum(values)}
    values.append(body.get("message", body.get("element", body.get("delta"))))
    return {"id": len(values) // 2 if flaw == "twice" else f"{me}-{len(values)}"} if kind == "generate" else {}


def shown(reply):
    if "msgs" not in reply or flaw not in ("behind", "hides"):
        return reply
    keys = [key for key in reply["msgs"] if (int(key) >= 40 if flaw == "hides" else int(key) % 2 == (me == owner))]
    return {**reply, "msgs": {key: reply["msgs"][key] for key in keys}}


def lines():
    for line in sys.stdin:
        yield line
        if "SENDS_DONE" in os.environ and "DLAB_LOCKSTEP" in os.environ:
            send("dlab", {"type": "done"})


for number, line in enumerate(lines()):
    message = json.loads(line)
    body, kind = message["body"], message["body"]["type"]
    if "in_reply_to" in body:
        request = waiting.pop(body["in_reply_to"])
        send(request["src"], {**body, "in_reply_to": request["body"]["msg_id"]})
        continue
    if kind == "init":
        me = body["node_id"]
        owner = me if flaw == "local" else body["node_ids"][0]
    if flaw == "quiet" and (body.get("offsets") == {} or set(body.get("keys", ())) - set(committed)):
        continue
    if kind in ("init", "topology"):
        print("got", json.dumps(body), file=sys.stderr, flush=True)
        reply = {}
    elif flaw in ("forgets", "nulls") and kind in ("read", "poll") and number > 40:
        reply = {"type": "error", "code": 20} if flaw == "forgets" else {"value": None}
    elif me == owner:
        reply = execute(kind, body)
    elif flaw == "relays":
        send(owner, {**body, "via": me}, src=message["src"])
        continue
    else:
        waiting[number] = message
        send(owner, {**body, "msg_id": number, "padding": "x" * (200000 if flaw == "padded" else 0)})
        continue
    send(message["src"], {"type": kind + "_ok", **reply, "in_reply_to": body["msg_id"]}, src=body.get("via"))
