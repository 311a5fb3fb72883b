# test: handoff-down  a hint joins an older one for the same key, but for another replica
# next: hinted handoff
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
from quorum import Quorum, main


class Wrong(Quorum):
    def on_hint(self, msg):
        for owner, states in self.hints.items():
            if msg["body"]["key"] in states:
                msg["body"]["for"] = owner
        super().on_hint(msg)


main(Wrong)
