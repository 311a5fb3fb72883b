# test: handoff-late  a frozen shard is serialized once, and only a leader discards that copy
# next: kept from an earlier handoff
# rule: 20
import copy
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Wrong(kv.ShardKv):
    outgoing = {}

    def tick(self):
        super().tick()
        if self.role == "leader":
            self.outgoing = {shard: old for shard, old in self.outgoing.items() if self.store.state(shard) == "frozen"}

    def send_shard(self, shard):
        config = self.store.config
        contents = self.outgoing.setdefault(shard, copy.deepcopy(self.store.export(shard)))
        for name in self.nodes_of(config["shards"][shard]):
            self.node.send(name, {"type": "install_shard", "number": config["number"], "shard": shard,
                                  "contents": contents})


kv.raft_kv.main(Wrong)
