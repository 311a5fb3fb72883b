# test: isr-shrink  the leader stops waiting for a joining follower when a repeated cas fails
# next: including one that it is adding
# rule: 12, 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
import kafka


class Wrong(kafka.Broker):
    def propose(self, **changes):
        new = {**self.metadata, **changes, "version": self.metadata["version"] + 1}

        def answered(answer):
            if answer["body"]["type"] == "cas_ok":
                self.adopt(new)
            else:
                self.proposed_isr = None
        self.node.rpc("lin-kv", {"type": "cas", "key": "partition", "from": self.metadata, "to": new,
                                 "create_if_not_exists": True}, answered, kafka.REQUEST_MS)


kafka.main(broker=Wrong)
