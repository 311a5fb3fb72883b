# test: register-ties  a new register reads as 0
# next: a new register read as null
# rule: 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/crdt/python"))
from crdt import LWWRegister, main


class Wrong(LWWRegister):
    def __init__(self, node):
        super().__init__(node)
        self.content = 0


main(Wrong)
