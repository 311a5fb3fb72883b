# test: storm  after a restart, it serves nothing until another node has answered
# next: has sent the same hello
# rule: 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "core/sdk/python"))
import dlab

node = dlab.Node()
count = 0


@node.on("init")
def init(msg):
    global life, ready
    life = (node.load("life") or 0) + 1
    node.save("life", life)
    ready = life == 1


@node.on("hello")
def hello(msg):
    node.reply(msg, {"type": "hello_ok"})


@node.on("generate")
def generate(msg):
    global count

    def greeted(reply):
        global ready
        ready = ready or reply["body"]["type"] == "hello_ok"
        generate(msg)

    if not ready:
        node.rpc(node.node_ids[0], {"type": "hello"}, greeted, 100)
        return
    count += 1
    node.reply(msg, {"type": "generate_ok", "id": [node.node_id, life, count]})


node.run()
