# test: storm  an answer confirms everything, also what was added after the message that it answers
# next: acknowledged this particular value
# rule: 7, 1
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "right/broadcast"))
import neighbours


class Wrong(neighbours.Neighbours):
    def on_gossip_ok(self, msg):
        if msg["src"] in self.unconfirmed:
            self.unconfirmed[msg["src"]].clear()


neighbours.main(Wrong)
