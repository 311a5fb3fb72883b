# test: range-grow  a range may grow for ever
# next: the virtual nodes or the range splits
# rule: 13
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
import shard


class Wrong(shard.Shard):
    def split(self, key):
        pass


shard.main(Wrong)
