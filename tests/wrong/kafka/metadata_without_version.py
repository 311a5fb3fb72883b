# test: storm  the metadata has no version, so an earlier value can return
# next: increments the version
# rule: 8
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
import kafka


class Wrong(kafka.Broker):
    def stored(self, metadata):
        return {name: metadata[name] for name in ("epoch", "leader", "isr")}

    def adopt(self, metadata):
        if metadata["epoch"] >= self.metadata["epoch"] and self.stored(metadata) != self.stored(self.metadata):
            super().adopt({**metadata, "version": self.metadata["version"] + 1})

    def propose(self, **changes):
        new = self.stored({**self.metadata, **changes})
        request = {"type": "cas", "key": "partition", "from": self.stored(self.metadata), "to": new,
                   "create_if_not_exists": True}
        self.node.rpc("lin-kv", request, lambda answer: answer["body"]["type"] == "cas_ok" and self.adopt(new))


kafka.main(broker=Wrong)
