# test: traitor-backup  it believes a new view for which f + 1 nodes have asked
# next: contains 2f + 1 view_change messages
# rule: 24
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def is_justified(self, body):
        self.quorum = self.faulty + 1
        enough = super().is_justified(body)
        self.quorum = 2 * self.faulty + 1
        return enough


main(Wrong)
