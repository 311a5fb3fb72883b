# test: move-basic  a repeated transfer of the present configuration is installed again
# next: late or duplicate transfer
# rule: 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Shards(kv.Shards):
    def install(self, number, shard, contents):
        if number == self.config["number"]:
            self.data.pop(shard, None)
        return super().install(number, shard, contents)


class Wrong(kv.ShardKv):
    shards_class = Shards


kv.raft_kv.main(Wrong)
