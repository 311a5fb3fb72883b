# test: ring-crash  a restarted node follows a winner that is lower than itself
# next: when the winner is lower than itself
# rule: 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/election/python"))
import election


class Wrong(election.Ring):
    def on_coordinator(self, msg):
        self.node.reply(msg, {"type": "ack"})
        winner = msg["body"]["id"]
        if winner != self.node.node_id:
            self.follow(winner)
            self.forward("coordinator", winner)


election.main(ring=Wrong)
