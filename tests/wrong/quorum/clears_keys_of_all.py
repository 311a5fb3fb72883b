# test: handoff-alone  the keys that one replica has acknowledged are also deleted from the hints for the others
# next: hinted handoff
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
from quorum import Quorum, main


class Wrong(Quorum):
    def show_hint(self, key, receiver=None):
        if receiver and key not in self.hints[receiver]:
            for states in self.hints.values():
                states.pop(key, None)
            self.save()


main(Wrong)
