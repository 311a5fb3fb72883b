# test: handoff-down  if there are fallback nodes, a put counts only their acknowledgements
# next: has sent hint to n4
# rule: 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
from quorum import Quorum, main


class Wrong(Quorum):
    def store(self, name, key, state, confirm, turn):
        if self.standins:
            self.ask_standin(name, key, state, confirm, turn)
        else:
            super().store(name, key, state, confirm, turn)


main(Wrong)
