# test: clock-back  a life is known by the instant in which it began: a clock goes back
# next: The clock may have stalled or jumped backwards
# rule: 7, 5
import pathlib, sys, time
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "core/sdk/python"))
import dlab

node = dlab.Node()
began = time.time_ns()
count = 0


@node.on("generate")
def generate(msg):
    global count
    count += 1
    node.reply(msg, {"type": "generate_ok", "id": "%s-%d-%d" % (node.node_id, began, count)})


node.run()
