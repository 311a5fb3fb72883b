"""The periodic timer republishes, but refreshes no bucket. No rule demands that, so it gets only a warning."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kademlia/python"))
from kademlia import Kademlia, main


class NoRefresh(Kademlia):
    def maintain(self):
        self.node.timer("period", self.period_ms, self.maintain)
        self.republish()


main(NoRefresh)
