# test: counter-grow  a merge keeps only 32 bits of a count
# next: all 64 bits
# rule: 8
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/crdt/python"))
from crdt import PNCounter, main


class Wrong(PNCounter):
    def merge_counts(self, mine, theirs):
        return max(mine, theirs % 2**32)


main(Wrong)
