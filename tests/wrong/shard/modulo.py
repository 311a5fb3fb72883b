# test: ring-join  the number of the key, modulo the number of nodes
# next: depend on the number of nodes, or on their positions
# rule: 9
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
import shard


class Wrong(shard.Shard):
    def init(self, msg):
        self.node.config["strategy"] = "hash"
        super().init(msg)


shard.main(Wrong)
