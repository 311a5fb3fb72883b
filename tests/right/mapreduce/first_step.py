# part: one-page
"""The starter after the first step of the guide."""
import collections, pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "core/sdk/python"))
import dlab

node = dlab.Node()


@node.on("count")
def on_count(msg):
    def counted(answer):
        node.reply(msg, {"type": "count_ok", "words": answer["body"]["words"]})
    node.rpc("n2", {"type": "map", "page": 0}, counted)


@node.on("map")
def on_map(msg):
    def read(answer):
        node.reply(msg, {"type": "map_ok", "words": collections.Counter(answer["body"]["value"].split())})
    node.rpc("lin-kv", {"type": "read", "key": "page-%d" % msg["body"]["page"]}, read)


@node.on("index")
def on_index(msg):
    node.reply(msg, {"type": "index_ok", "words": {}})


node.run()
