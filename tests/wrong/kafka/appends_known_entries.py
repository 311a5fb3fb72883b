# test: storm  a follower appends a repeated reply to a fetch again
# next: -
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
import kafka


class Wrong(kafka.Broker):
    def accept(self, reply):
        return super().accept(reply) or (reply["type"] == "records" and reply["epoch"] == self.metadata["epoch"])


kafka.main(Wrong)
