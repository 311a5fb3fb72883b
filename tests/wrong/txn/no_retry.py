# test: uncommitted-partition  a commit is sent only once
# next: resent until
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/txn/python"))
from txn import AvailableStore, main


class Wrong(AvailableStore):
    def send_batch(self, peer):
        self.node.send(peer, {"type": "replicate", "commits": self.outbox.pop(peer)})


main(available=Wrong)
