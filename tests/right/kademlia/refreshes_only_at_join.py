# test: storm  the periodic timer republishes, but refreshes no bucket
# next: refresh a bucket in each period
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kademlia/python"))
from kademlia import Kademlia, main


class Wrong(Kademlia):
    def maintain(self):
        self.node.timer("period", self.period_ms, self.maintain)
        self.republish()


main(Wrong)
