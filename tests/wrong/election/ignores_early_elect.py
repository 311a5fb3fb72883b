# test: bully-elect  elect is ignored just after an election
# next: however recent
# rule: 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/election/python"))
from election import Bully, main


class Wrong(Bully):
    ended = -1000

    def follow(self, leader):
        self.ended = self.node.now()
        super().follow(leader)

    def on_elect(self, msg):
        self.node.reply(msg, {"type": "elect_ok"})
        if self.node.now() - self.ended > 300:
            self.join_election()


main(bully=Wrong)
