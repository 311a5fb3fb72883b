# test: handoff-alone  an acknowledgement clears the key's first hint, whichever replica it is for
# next: hinted handoff
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
from quorum import ANSWER_MS, Quorum, main


class Wrong(Quorum):
    def give_back(self):
        def answered(given, msg):
            if msg["body"]["type"] != "states_ok":
                return
            for key, state in given.items():
                if self.hints[msg["src"]].get(key) == state:
                    del next(states for states in self.hints.values() if key in states)[key]
            self.save()
        for name, states in self.hints.items():
            if states:
                self.node.rpc(name, {"type": "states", "states": states, "back": False},
                              lambda msg, given=dict(states): answered(given, msg), ANSWER_MS)
        if any(self.hints.values()):
            self.schedule_handoff()


main(Wrong)
