# test: handoff-available  a transfer is sent at most 200 times
# next: no step may time out
# rule: 22
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Wrong(kv.ShardKv):
    attempts = {}

    def send_shard(self, shard):
        transfer = self.store.config["number"], shard
        self.attempts[transfer] = self.attempts.get(transfer, 0) + 1
        if self.attempts[transfer] <= 200:
            super().send_shard(shard)


kv.raft_kv.main(Wrong)
