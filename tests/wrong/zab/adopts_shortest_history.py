# test: sync-recent  a new leader truncates its own history to what its followers have
# next: begin its epoch without a committed transaction
# rule: 28 then 23
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/zab/python"))
from zab import Leader, main


class Wrong(Leader):
    def finish_discovery(self):
        if self.voter.is_quorum({self.node.node_id, *self.promised}):
            self.history.truncate(min(self.promised.values()))
            self.voter.delivered = min(self.voter.delivered, len(self.history.txns))
        super().finish_discovery()


main(leader=Wrong)
