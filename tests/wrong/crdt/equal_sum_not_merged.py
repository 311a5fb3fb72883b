# test: counter-grow  a state with the same sum is taken for the same state
# next: sums are equal
# rule: 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/crdt/python"))
from crdt import PNCounter, main


class Wrong(PNCounter):
    def merge(self, state):
        if sum(state[0].values()) - sum(state[1].values()) != self.value():
            super().merge(state)


main(Wrong)
