# test: clock-back  a life is known by the node's time at its start: two lives can begin in one millisecond
# next: The clock may have stalled or jumped backwards
# rule: 7, 5
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "core/sdk/python"))
import dlab

node = dlab.Node()
life = count = 0


@node.on("init")
def init(msg):
    global life
    life = node.now()


@node.on("generate")
def generate(msg):
    global count
    count += 1
    node.reply(msg, {"type": "generate_ok", "id": "%s-%d-%d" % (node.node_id, life, count)})


node.run()
