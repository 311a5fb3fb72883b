# test: range-grow  n1 takes 50 ms to begin a split, and only a put repeats the requests that it drops
# next: the range splits
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
from shard import Shard, main


class Wrong(Shard):
    busy = False

    def full(self, msg):
        def begin():
            self.busy = False
            Shard.full(self, msg)
        if not self.busy:
            self.busy = True
            self.node.timer("split", 50, begin)


main(Wrong)
