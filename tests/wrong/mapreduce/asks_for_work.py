# test: many-quiet  a worker asks ten times a second whether there is something to do
# next: 276 times
# rule: 12
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
from mapreduce import MapReduce, main


class Wrong(MapReduce):
    def __init__(self, node):
        node.on("anything", lambda msg: node.reply(msg, {"type": "nothing"}))
        super().__init__(node)

    def init(self, msg):
        super().init(msg)
        if self.node.node_id != "n1":
            self.poll()

    def poll(self):
        self.node.rpc("n1", {"type": "anything"}, lambda answer: None)
        self.node.timer("poll", 100, self.poll)


main(Wrong)
