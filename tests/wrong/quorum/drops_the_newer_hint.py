# test: handoff-down  a hint that comes while an older one is being given back is dropped with it
# next: delete more than it sent
# rule: 13
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
from quorum import Quorum, main


class Wrong(Quorum):
    def give_back(self):
        def answered(name, keys, msg):
            if msg["body"]["type"] == "states_ok":
                self.hints[name] = {key: state for key, state in self.hints[name].items() if key not in keys}
                self.save()
        for name, states in self.hints.items():
            if states:
                self.node.rpc(name, {"type": "states", "states": states, "back": False},
                              lambda msg, name=name, keys=set(states): answered(name, keys, msg), 100)
                self.schedule_handoff()


main(Wrong)
