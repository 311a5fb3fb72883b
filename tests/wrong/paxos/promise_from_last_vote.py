# test: acceptor-restart  after a restart, the promise is the ballot of the last vote if there is one
# next: load them at startup
# rule: 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Acceptor):
    def __init__(self, node):
        super().__init__(node)
        self.promised = max((vote["ballot"] for vote in self.accepted.values()), default=self.promised)


paxos.main(acceptor=Wrong)
