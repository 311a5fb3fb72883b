# test: register-ties  equal timestamps keep the local value
# next: what breaks the tie
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/crdt/python"))
from crdt import LWWRegister, main


class Wrong(LWWRegister):
    def is_newer(self, timestamp):
        return timestamp[0] > self.timestamp[0]


main(Wrong)
