"""Parses every number as a double and prints it with %.17g, as many C libraries do."""
import json
import sys


def encode(value):
    if isinstance(value, dict):
        return "{%s}" % ",".join(json.dumps(key) + ":" + encode(item) for key, item in value.items())
    if isinstance(value, list):
        return "[%s]" % ",".join(map(encode, value))
    return "%.17g" % value if type(value) in (int, float) else json.dumps(value)


def answer(body):
    if body["type"] == "init":
        return {"type": "init_ok"}
    if body["type"] != "echo":
        return {"type": "error", "code": 10}
    return {"type": "echo_ok", "echo": body["echo"]} if "echo" in body else {"type": "error", "code": 12}


for line in sys.stdin.buffer:
    try:
        msg = json.loads(line)
        body = msg["body"]
        if "in_reply_to" not in body:
            reply = dict(answer(body), in_reply_to=body["msg_id"])
            print(encode({"src": msg["dest"], "dest": msg["src"], "body": reply}), flush=True)
    except (ValueError, KeyError, TypeError, RecursionError):
        pass
