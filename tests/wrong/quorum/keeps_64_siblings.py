# test: siblings-many  a key has at most 64 siblings
# next: limit on their number
# rule: 7
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
from quorum import Quorum, main


class Wrong(Quorum):
    def keep(self, key, state):
        super().keep(key, {**state, "values": dict(list(state["values"].items())[-64:])})


main(Wrong)
