# test: loss  n1 ignores a request that it knows: whose answer was lost asks in vain
# next: reply to duplicates
# rule: 4
import os, sys
sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../../core/sdk/python"))
import dlab

node = dlab.Node()
life, number = 0, 0
value, seen = 0, []


@node.on("init")
def init(msg):
    global life, value, seen
    life = (node.load("life") or 0) + 1
    node.save("life", life)
    value, seen = node.load("counter") or (0, [])


@node.on("add")
def add(msg):
    global number
    if type(msg["body"].get("delta")) is not int:
        node.reply_error(msg, 12, "delta must be a whole number")
        return
    number += 1
    key = "%s-%d-%d" % (node.node_id, life, number)
    ask({"type": "apply", "key": key, "delta": msg["body"]["delta"]}, lambda answer: {"type": "add_ok"}, msg)


@node.on("read")
def read(msg):
    ask({"type": "get"}, lambda answer: {"type": "read_ok", "value": answer["value"]}, msg)


def ask(request, make_reply, msg, pause=200, tries=12):
    def answered(answer):
        if answer["body"]["type"] != "error":
            node.reply(msg, make_reply(answer["body"]))
        elif tries:
            ask(request, make_reply, msg, min(2 * pause, 2000), tries - 1)
        else:
            node.reply_error(msg, 0, "no answer from n1")
    node.rpc("n1", request, answered, pause // 2 + node.random(pause // 2))


@node.on("apply")
def apply(msg):
    global value
    if msg["body"]["key"] not in seen:
        value += msg["body"]["delta"]
        seen.append(msg["body"]["key"])
        node.save("counter", [value, seen])
        node.reply(msg, {"type": "apply_ok"})


@node.on("get")
def get(msg):
    node.reply(msg, {"type": "get_ok", "value": value})


node.run()
