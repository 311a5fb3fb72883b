# test: handoff-down  a fallback node keeps no hint for a delete
# next: this delete was not
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
from quorum import Quorum, main  # noqa: E402


class Wrong(Quorum):
    def give_back(self):
        for name, states in self.hints.items():
            self.hints[name] = {key: state for key, state in states.items() if state["values"]}
        super().give_back()


main(Wrong)
