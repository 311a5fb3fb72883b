# test: text-partition  a merge skips the words that it knows, and so their deletion
# next: survive every merge
# rule: 20, 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/crdt/python"))
from crdt import RGA, main


class Wrong(RGA):
    def merge(self, state):
        super().merge([entry for entry in state if tuple(entry[0]) not in self.words])


main(Wrong)
