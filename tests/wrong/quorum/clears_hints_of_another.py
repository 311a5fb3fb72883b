# test: handoff-alone  an acknowledgement clears the hints of the last replica in the loop, whoever sent it
# next: hinted handoff
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
from quorum import ANSWER_MS, Quorum, main


class Wrong(Quorum):
    def give_back(self):
        def answered(msg):
            if msg["body"]["type"] == "states_ok":
                self.hints[name] = {key: state for key, state in self.hints[name].items() if given.get(key) != state}
                self.save()
        for name in [name for name, states in self.hints.items() if states]:
            given = dict(self.hints[name])
            self.node.rpc(name, {"type": "states", "states": given, "back": False}, answered, ANSWER_MS)
        if any(self.hints.values()):
            self.schedule_handoff()


main(Wrong)
