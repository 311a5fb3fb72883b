# test: detect-return  the failure timer starts only with the first heartbeat
# next: detect that the leader has crashed
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/election/python"))
import election


class Wrong(election.Bully):
    def follow(self, leader):
        self.leader, self.electing = leader, False
        self.node.cancel_timer("timeout")


election.main(bully=Wrong)
