# test: committed-partition  a node drops its outbox after half a minute without an acknowledgement
# next: without a limit
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/txn/python"))
from txn import AvailableStore, main


class Wrong(AvailableStore):
    def replicate(self, commit):
        self.last_commit = self.node.now()
        super().replicate(commit)

    def send_batch(self, peer):
        if self.node.now() > self.last_commit + 30000:
            self.outbox[peer].clear()
        else:
            super().send_batch(peer)


main(available=Wrong)
