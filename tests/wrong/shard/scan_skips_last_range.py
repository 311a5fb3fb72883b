# test: range-scan  a scan leaves out a range if `to` begins with that range's first key
# next: every node that overlaps
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
from shard import Shard, main


class Wrong(Shard):
    def touched(self, first, end):
        return super().touched(first, end[:5])


main(Wrong)
