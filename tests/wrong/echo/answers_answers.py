# test: garbage  by hand, without the SDK: whatever is no echo gets error 10, also an answer
# next: distinguishes a reply from a request
# rule: 8
import json, sys

name = None


def say(dest, body):
    print(json.dumps({"src": name, "dest": dest, "body": body}), flush=True)


for line in sys.stdin:
    msg = json.loads(line)
    body = msg["body"]
    answer = {"type": "error", "code": 10, "text": "what is that?"}
    if body.get("type") == "init":
        name = body["node_id"]
        answer = {"type": "init_ok"}
    elif body.get("type") == "echo":
        answer = {"type": "echo_ok", "echo": body.get("echo")}
    say(msg["src"], {**answer, "in_reply_to": body.get("msg_id")})
    say("dlab", {"type": "done"})
