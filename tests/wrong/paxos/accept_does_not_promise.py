# test: acceptor-accept  a vote does not raise the promise, so an older accept overwrites it
# next: raise the promised ballot
# rule: 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Acceptor):
    def accept(self, vote):
        self.accepted[vote["slot"]] = vote
        self.save()


paxos.main(acceptor=Wrong)
