# test: detect-return  the failure timeout grows with each change of leader
# next: detect that the leader has crashed
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/election/python"))
from election import Bully, main


class Wrong(Bully):
    changes = 0

    def follow(self, leader):
        self.changes += leader != self.leader
        super().follow(leader)

    def expect_heartbeat(self):
        self.node.timer("timeout", 600 + 400 * self.changes, self.start_election)


main(bully=Wrong)
