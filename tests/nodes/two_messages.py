"""The smallest protocol with a message in each direction: on `go`, n1 sends `ping` to n2, which sends `pong`."""
import json
import sys

for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    output = {"go": [("n2", {"type": "ping"})], "ping": [("n1", {"type": "pong"})]}.get(body["type"], [])
    if "msg_id" in body:
        output.append((message["src"], {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}))
    for dest, reply in output + [("dlab", {"type": "done"})]:
        print(json.dumps({"src": message["dest"], "dest": dest, "body": reply}), flush=True)
