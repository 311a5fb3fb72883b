# test: gset-partition  a merge reads at most 256 elements
# next: limit on the elements
# rule: 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/crdt/python"))
from crdt import GSet, main


class Wrong(GSet):
    def merge(self, state):
        super().merge(state[:256])


main(Wrong)
