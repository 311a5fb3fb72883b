"""Has no idempotency keys for single adds. Each incarnation of a front end sends the total of all its adds with a
version, and n1 keeps the newest. One message carries all pending requests, and a front end never gives up."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "core/sdk/python"))
import dlab

FIRST_RETRY_MS, LONGEST_RETRY_MS = 100, 1200

node = dlab.Node()
totals = {}   # on n1: incarnation -> [version, total]
version = total = 0
waiting = {}  # version -> the client's request
retry_ms = FIRST_RETRY_MS


@node.on("init")
def init(msg):
    global incarnation, totals
    number = (node.load("incarnation") or 0) + 1
    node.save("incarnation", number)
    incarnation = "%s-%d" % (node.node_id, number)
    totals = node.load("totals") or {}


@node.on("add")
def add(msg):
    global total
    if type(msg["body"].get("delta")) is not int:
        node.reply_error(msg, 12, "delta must be an integer")
        return
    total += msg["body"]["delta"]
    enqueue(msg)


@node.on("read")
def enqueue(msg):
    global version
    version += 1
    waiting[version] = msg
    push()


def push():
    node.send(node.node_ids[0], {"type": "push", "from": incarnation, "version": version, "total": total})
    node.timer("retry", retry_ms // 2 + node.random(retry_ms), retry)


def retry():
    global retry_ms
    if waiting:
        retry_ms = min(2 * retry_ms, LONGEST_RETRY_MS)
        push()


@node.on("push")
def on_push(msg):
    body = msg["body"]
    if body["version"] > totals.get(body["from"], [0])[0]:
        totals[body["from"]] = [body["version"], body["total"]]
        node.save("totals", totals)
        node.state({"table": len(totals)})
    node.send(msg["src"], {**body, "type": "pushed", "value": sum(part for _, part in totals.values())})


@node.on("pushed")
def on_pushed(msg):
    global retry_ms
    body = msg["body"]
    for number in [n for n in waiting if body["from"] == incarnation and n <= body["version"]]:
        request = waiting.pop(number)
        node.reply(request, {"type": request["body"]["type"] + "_ok", "value": body["value"]})
        retry_ms = FIRST_RETRY_MS


node.run()
