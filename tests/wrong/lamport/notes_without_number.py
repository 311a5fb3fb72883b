# test: count-two  the clock goes up to the stamp of a note, and its receipt gets no number of its own
# next: receiving a message and sending one are separate events
# rule: 3
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def on_note(self, msg):
        self.set_clock(max(self.time, msg["body"]["time"]))


lamport.main(Wrong)
