# test: ring-even  each node has one point on the ring
# next: the virtual nodes or the range splits
# rule: 4
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
import shard


class Wrong(shard.Shard):
    def points(self, name):
        return [name]


shard.main(Wrong)
