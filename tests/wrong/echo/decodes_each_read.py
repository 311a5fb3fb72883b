# test: long-line  each read of 4,096 bytes is decoded separately
# next: end in the middle of a character
# rule: 5
import json
import os


def send(dest, body):
    print(json.dumps({"dest": dest, "body": body}), flush=True)


pending = ""
while chunk := os.read(0, 4096):
    *lines, pending = (pending + chunk.decode(errors="replace")).split("\n")
    for msg in map(json.loads, lines):
        body = msg["body"]
        send(msg["src"], {"type": body["type"] + "_ok", "echo": body.get("echo"), "in_reply_to": body["msg_id"]})
        send("dlab", {"type": "done"})
