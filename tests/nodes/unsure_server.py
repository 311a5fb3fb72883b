"""Makes histories that are hard to check. It is a correct register, map, counter or queue, which replies after a random
delay. Two thirds of its requests have no effect, but get an error that leaves their outcome unknown.

With the argument `stale`, its late reads return the first value that was written. With `error-20`, a read that finds
no value gets that error. With `forgets` as well, every read does, and no outcome is unknown."""
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "core/sdk/python"))
import dlab

node = dlab.Node()
versions, queue = {}, []


def execute(body):
    values = versions.setdefault(body.get("key"), [None])
    reply = {"type": body["type"] + "_ok"}
    is_empty = (values[-1] is None and not queue) or "forgets" in sys.argv
    if body["type"] in ("read", "dequeue") and "error-20" in sys.argv and is_empty:
        return {"type": "error", "code": 20, "text": "no value"}
    if body["type"] == "read":
        reply["value"] = values[1 if "stale" in sys.argv and len(values) > 40 else -1]
    elif body["type"] == "add":
        values.append((values[-1] or 0) + body["delta"])
    elif body["type"] == "enqueue":
        queue.append(body["value"])
    elif body["type"] == "dequeue":
        reply["value"] = queue.pop(0) if queue else None
    elif body["type"] == "cas" and values[-1] != body["from"]:
        return {"type": "error", "code": 22, "text": "another value"}
    else:
        values.append(body.get("value", body.get("to")))
    return reply


def serve(msg):
    def later(step):
        node.timer(msg["src"], node.random(100), step)

    def take_effect():
        reply = execute(msg["body"])
        later(lambda: node.reply(msg, reply))

    if "forgets" not in sys.argv and node.random(3):
        node.reply_error(msg, 13, "outcome unknown")
    else:
        later(take_effect)


for request in "read", "write", "cas", "add", "enqueue", "dequeue":
    node.on(request)(serve)
node.run()
