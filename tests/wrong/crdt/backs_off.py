# test: gset-partition  unacknowledged gossip backs off to 5 s
# next: back off for too long
# rule: 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/crdt/python"))
from crdt import GOSSIP_MS, Replica, main  # noqa: E402


class Wrong(Replica):
    pause, progress = GOSSIP_MS, None

    def gossip(self):
        super().gossip()
        progress = (self.version, dict(self.acknowledged))
        self.pause = min(2 * self.pause, 5000) if progress == self.progress else GOSSIP_MS
        self.progress = progress
        if self.gossiping:
            self.node.timer("gossip", self.pause, self.gossip)

    def on_update(self, msg):
        self.gossiping &= self.pause == GOSSIP_MS
        super().on_update(msg)


main(replica=Wrong)
