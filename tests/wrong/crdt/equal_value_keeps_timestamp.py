# test: register-ties  a merge skips a value that the register holds already
# next: even if the value stays the same
# rule: 12, 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/crdt/python"))
from crdt import LWWRegister, main


class Wrong(LWWRegister):
    def merge(self, state):
        if state[2] != self.content:
            super().merge(state)


main(Wrong)
