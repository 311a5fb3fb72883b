# test: detect-return  a heartbeat from any node restarts the timer
# next: notice that it has the wrong leader
# rule: 11, 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/election/python"))
from election import Bully, main


class Wrong(Bully):
    def on_heartbeat(self, msg):
        if not self.electing and self.leader != self.node.node_id:
            self.expect_heartbeat()


main(bully=Wrong)
