# test: epoch-diverge  a deposed leader acknowledges a commit when the watermark passes its position
# next: waiting at a leader that had been replaced
# source: https://github.com/apache/kafka/pull/22444  rule 23
# rule: 23, 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
import kafka


class Wrong(kafka.Broker):
    def __init__(self, node, state):
        super().__init__(node, state)
        self.deferred = []

    def append(self, request_id, request):
        if request["type"] == "commit_offsets" and request_id in self.waiting and request_id not in self.log.ids:
            self.deferred.append((len(self.log), self.waiting.pop(request_id)[0]))
        super().append(request_id, request)

    def commit(self, end):
        super().commit(end)
        for position, msg in self.deferred:
            if position < self.high_watermark:
                self.node.reply(msg, {"type": "commit_offsets_ok"})
        self.deferred = [item for item in self.deferred if item[0] >= self.high_watermark]


kafka.main(Wrong)
