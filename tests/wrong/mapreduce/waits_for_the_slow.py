# test: slow-disk  a page that somebody has is given to nobody else, as long as that worker lives
# next: n4 received it, and sent no direct reply
# rule: 16
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
from mapreduce import MapReduce, main

PING_MS = 500


class Wrong(MapReduce):
    def __init__(self, node):
        node.on("ping", lambda msg: node.reply(msg, {"type": "ping_ok"}))
        super().__init__(node)

    def limit(self, task):
        return 10 ** 7 if task[1] == "map" else super().limit(task)

    def give(self, worker, task):
        super().give(worker, task)
        self.watch(worker, task)

    def watch(self, worker, task):
        def answered(answer):
            if self.busy.get(worker, [None])[0] != task:
                return
            if answer["body"]["type"] == "error":
                self.took(worker, task, answer["body"])
            else:
                self.node.timer("ping " + worker, PING_MS, lambda: self.watch(worker, task))
        self.node.rpc(worker, {"type": "ping"}, answered, PING_MS)


main(Wrong)
