# test: siblings-two  a put adds nothing if a sibling has the same value
# next: its own dot
# rule: 7
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
from quorum import Quorum, main


class Wrong(Quorum):
    def write(self, key, context, values):
        present = self.states[key]["values"].values() if key in self.states else []
        super().write(key, context, [value for value in values if value not in present])


main(Wrong)
