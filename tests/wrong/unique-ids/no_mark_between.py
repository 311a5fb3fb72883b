# test: restart  writes life and count side by side: life 1, count 11 and life 11, count 1 are the same
# next: can two incarnations still produce the same result
# rule: 5
import os, sys
sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../../core/sdk/python"))
import dlab

node = dlab.Node()
count = 0


@node.on("init")
def init(msg):
    global life
    life = (node.load("life") or 0) + 1
    node.save("life", life)


@node.on("generate")
def generate(msg):
    global count
    count += 1
    node.reply(msg, {"type": "generate_ok", "id": node.node_id + "-" + str(life) + str(count)})


node.run()
