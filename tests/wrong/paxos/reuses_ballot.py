# test: duel-crash  the round starts again after a restart
# next: save its ballot
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Ballots):
    def __init__(self, node, acceptor):
        super().__init__(node, acceptor)
        self.seen = 0

    def highest(self):
        return self.seen


paxos.main(ballots=Wrong)
