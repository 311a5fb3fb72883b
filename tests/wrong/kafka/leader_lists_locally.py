# test: epoch-diverge  a leader lists the committed offsets without asking its followers
# next: has been replaced
# rule: 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
from kafka import Broker, main  # noqa: E402


class Wrong(Broker):
    def on_request(self, msg):
        if msg["body"]["type"] == "list_committed_offsets" and self.leading and self.high_watermark >= self.epoch_start:
            self.node.reply(msg, self.state.list_committed_offsets(msg["body"]))
        else:
            super().on_request(msg)


main(broker=Wrong)
