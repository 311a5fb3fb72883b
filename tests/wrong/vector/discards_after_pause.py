# test: storm  once it has been paused, a replica takes its own values for stale and adopts those of any peer
# next: compare the version vectors of
# rule: 11, 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    last_told = None
    stale = False

    def tell_again(self):
        self.stale |= self.last_told is not None and self.node.now() - self.last_told > 2 * vector.AGAIN_MS
        self.last_told = self.node.now()
        super().tell_again()

    def on_versions(self, msg):
        if self.stale:
            self.versions = []
        super().on_versions(msg)


vector.main(Wrong)
