# test: one-node  an id is the node and the time: two requests come in one tick
# next: a clock cannot distinguish them
# rule: 7, 1
import pathlib, sys, time
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "core/sdk/python"))
import dlab

node = dlab.Node()


@node.on("generate")
def generate(msg):
    node.reply(msg, {"type": "generate_ok", "id": "%s-%s" % (node.node_id, time.time())})


node.run()
