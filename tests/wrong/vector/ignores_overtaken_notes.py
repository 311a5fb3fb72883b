# test: storm  takes a reordered `note` for a duplicate
# next: it was no duplicate, so it counts too
# rule: 1, 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def on_note(self, msg):
        if not self.knows(self.time, msg["body"]["time"]):
            super().on_note(msg)


vector.main(Wrong)
