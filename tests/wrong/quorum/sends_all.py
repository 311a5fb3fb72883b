# test: trees-cost  replicas send one another all that they have
# next: keys on which they already agree
# rule: 18
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
import quorum


class Wrong(quorum.Quorum):
    def sync(self):
        for name in self.others:
            self.node.send(name, {"type": "states", "path": "", "states": self.states, "back": False})
        self.node.timer("sync", quorum.SYNC_MS, self.sync)


quorum.main(Wrong)
