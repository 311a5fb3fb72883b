# test: count-two  a `note` is taken in, and its receipt is not counted
# next: receiving a message and sending one are separate events
# rule: 3
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def on_note(self, msg):
        self.set_clock(self.merge(self.time, msg["body"]["time"]))


vector.main(Wrong)
