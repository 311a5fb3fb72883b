# test: register-ties  the value 0 reads as null
# next: even if its value is 0
# rule: 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/crdt/python"))
from crdt import LWWRegister, main


class Wrong(LWWRegister):
    def value(self):
        return self.content or None


main(Wrong)
