# test: count-one  answers what the clock shows, and does not move it
# next: advance its clock for the second event
# rule: 1
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def on_event(self, msg):
        self.node.reply(msg, {"type": "event_ok", "time": self.time})


lamport.main(Wrong)
