"""Has no SDK. It holds its replies for 20 ms, and then sends them in reverse order, with sorted keys and ASCII escapes.
It ignores malformed messages."""
import json
import os
import sys

held = []


def send(src, dest, body):
    print(json.dumps({"src": src, "dest": dest, "body": body}, sort_keys=True), flush=True)


def reply_to(body):
    if body["type"] != "echo":
        return {"type": "error", "code": 10, "text": "unknown type"}
    return {"type": "echo_ok", "echo": body["echo"]} if "echo" in body else None


for line in sys.stdin.buffer:
    msg = json.loads(line)
    me, body = msg["dest"], msg["body"]
    is_request = type(body.get("type")) is str and type(body.get("msg_id")) is int and "in_reply_to" not in body
    if msg["src"] == "dlab":
        while held:
            send(me, *held.pop())
    elif is_request and body["type"] == "init":
        send(me, msg["src"], {"type": "init_ok", "in_reply_to": body["msg_id"]})
    elif is_request and reply_to(body):
        if not held:
            send(me, "dlab", {"type": "timer", "name": "flush", "after_ms": 20})
        held.append((msg["src"], {**reply_to(body), "in_reply_to": body["msg_id"]}))
    if "DLAB_LOCKSTEP" in os.environ:
        send(me, "dlab", {"type": "done"})
