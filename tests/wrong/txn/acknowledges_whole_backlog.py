# test: uncommitted-partition  of a large backlog, only the first batch is delivered
# next: acknowledgement cover only what was sent
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/txn/python"))
from txn import BATCH, AvailableStore, main


class Wrong(AvailableStore):
    def send_batch(self, peer):
        if len(self.outbox[peer]) > 2 * BATCH:
            del self.outbox[peer][BATCH:]
        super().send_batch(peer)


main(available=Wrong)
