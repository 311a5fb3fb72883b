# test: handoff-alone  a stand-in confirms, and has what it keeps in memory only
# next: this replica missed the write
# rule: 14
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
import quorum


class Wrong(quorum.Quorum):
    def on_hint(self, msg):
        self.save = lambda: None
        super().on_hint(msg)
        del self.save


quorum.main(Wrong)
