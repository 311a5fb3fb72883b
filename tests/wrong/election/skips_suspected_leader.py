# test: detect-return  after a timeout, the silent leader is not challenged
# next: even one that this node takes for crashed
# rule: 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/election/python"))
from election import Bully, main


class Wrong(Bully):
    suspected = None

    def expect_heartbeat(self):
        self.node.timer("timeout", 600, self.suspect)

    def suspect(self):
        self.suspected = self.leader
        self.start_election()
        self.suspected = None

    def higher_nodes(self):
        return [name for name in super().higher_nodes() if name != self.suspected]


main(bully=Wrong)
