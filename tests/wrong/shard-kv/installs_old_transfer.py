# test: handoff-late  a transfer is installed whatever its configuration number
# next: was it built after the write
# rule: 26 then 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Shards(kv.Shards):
    def install(self, number, shard, contents):
        if number < self.config["number"] and self.state(shard) == "arriving":
            self.data[shard] = kv.raft_kv.Store(contents)
        return super().install(number, shard, contents)


class Wrong(kv.ShardKv):
    shards_class = Shards


kv.raft_kv.main(Wrong)
