# test: chain-lead  as leader, it does not check the signatures of votes
# next: verify each vote
# rule: 12
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/hotstuff/python"))
from hotstuff import Block, Replica, main


class Wrong(Replica):
    def on_vote(self, msg):
        body = msg["body"]
        self.collect(Block(body["view"], body["value"], body["parent"]), body)
        self.advance()


main(Wrong)
