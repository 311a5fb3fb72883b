# test: counter-grow  the merge is not idempotent: it adds the counts
# next: when the same update arrives again
# rule: 8
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/crdt/python"))
from crdt import PNCounter, main


class Wrong(PNCounter):
    def merge_counts(self, mine, theirs):
        return mine + theirs


main(Wrong)
