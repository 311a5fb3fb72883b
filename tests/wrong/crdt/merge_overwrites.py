# test: counter-grow  the merge takes the received count, even if it is older
# next: overwrite a newer
# rule: 9, 8
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/crdt/python"))
from crdt import PNCounter, main


class Wrong(PNCounter):
    def merge_counts(self, mine, theirs):
        return theirs


main(Wrong)
