# test: register-skew  timestamps come from the wall clock alone
# next: higher than every timestamp
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/crdt/python"))
from crdt import LWWRegister, main


class Wrong(LWWRegister):
    def next_time(self):
        return self.node.wall()


main(Wrong)
