# test: move-sessions  a group has one session table, and an arriving one replaces newer records
# next: keep the highest seq
# rule: 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Shards(kv.Shards):
    def install(self, number, shard, contents):
        arriving = self.state(shard) == "arriving"
        reply = super().install(number, shard, contents)
        if arriving and self.serves(shard):
            for store in self.data.values():
                store.sessions.update(contents["sessions"])
        return reply


class Wrong(kv.ShardKv):
    shards_class = Shards


kv.raft_kv.main(Wrong)
