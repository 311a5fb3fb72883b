# test: epoch-unclean  a read of the metadata that times out counts as proof that there is none
# next: claim a new epoch
# rule: 12, 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
from kafka import REQUEST_MS, Broker, main  # noqa: E402


class Wrong(Broker):
    def read_metadata(self):
        initial = {"version": 0, "epoch": 0, "leader": self.node.node_ids[0], "isr": self.node.node_ids}
        self.node.rpc("lin-kv", {"type": "read", "key": "partition"},
                      lambda answer: self.adopt(answer["body"].get("value", initial)), REQUEST_MS)


main(broker=Wrong)
