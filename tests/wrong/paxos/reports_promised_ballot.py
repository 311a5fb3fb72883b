# test: acceptor-accept  a vote is reported with the promised ballot
# next: rather than the ballot that it promised
# rule: 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Acceptor):
    def votes_from(self, first):
        return [dict(vote, ballot=self.promised) for vote in super().votes_from(first)]


paxos.main(acceptor=Wrong)
