# test: config-balance  the controller keeps only the last 64 configurations
# next: keep all configurations
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Controller(kv.Controller):
    def query(self, number):
        return super().query(-1 if number < len(self.configs) - 64 else number)


class Wrong(kv.ShardKv):
    controller_class = Controller


kv.raft_kv.main(Wrong)
