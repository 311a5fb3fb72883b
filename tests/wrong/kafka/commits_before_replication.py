# test: storm  the leader acknowledges commit_offsets when it appends it
# next: only when the high watermark passes it
# rule: 23
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
import kafka


class Wrong(kafka.Broker):
    def submit(self, request_id, request):
        if self.leading and request["type"] == "commit_offsets" and request_id in self.waiting:
            self.node.reply(self.waiting.pop(request_id)[0], {"type": "commit_offsets_ok"})
        super().submit(request_id, request)


kafka.main(broker=Wrong)
