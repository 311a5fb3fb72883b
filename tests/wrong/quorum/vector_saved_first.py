# test: siblings-crash  the new version vector is saved with the old values, and then with the new ones
# next: a new version, keep both through a crash
# rule: 8
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
from quorum import Quorum, main


class Wrong(Quorum):
    def keep(self, key, state):
        self.states[key] = {"seen": state["seen"], "values": self.states.get(key, {}).get("values", {})}
        self.save()
        super().keep(key, state)


main(Wrong)
