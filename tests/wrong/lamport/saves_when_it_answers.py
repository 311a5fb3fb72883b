# test: storm  saves stamps that clients see, and those it sends
# next: save every change to its clock
# rule: 4
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    """A receipt is saved with the next event of its own."""
    def on_note(self, msg):
        self.time = max(self.time, msg["body"]["time"]) + 1


lamport.main(Wrong)
