# test: failover-gaps  a promise lists at most 100 votes
# next: list every slot that the prepare covers
# rule: 21, 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Acceptor):
    def votes_from(self, first):
        return super().votes_from(first)[:100]


paxos.main(acceptor=Wrong)
