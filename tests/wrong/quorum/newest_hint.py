# test: handoff-down  a stand-in keeps the last state that it was given, and does not merge
# next: can it detect concurrent writes
# rule: 13
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
import quorum


class Wrong(quorum.Quorum):
    def on_hint(self, msg):
        self.hints.get(msg["body"]["for"], {}).pop(msg["body"]["key"], None)
        super().on_hint(msg)


quorum.main(Wrong)
