# test: bully-elect  the leader holds no election when a client asks
# next: start a full election
# rule: 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/election/python"))
from election import Bully, main


class Wrong(Bully):
    def on_elect(self, msg):
        self.node.reply(msg, {"type": "elect_ok"})
        if self.leader != self.node.node_id:
            self.join_election()


main(bully=Wrong)
