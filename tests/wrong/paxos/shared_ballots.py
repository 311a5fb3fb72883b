# test: duel-five  ballots do not contain the node number
# next: contain the node's number
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Ballots):
    def next(self):
        self.seen = (self.highest() // paxos.ROUND + 1) * paxos.ROUND + 1
        self.node.save("ballot", self.seen)
        return self.seen


paxos.main(ballots=Wrong)
