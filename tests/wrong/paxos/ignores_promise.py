# test: acceptor-accept  every accept is granted
# next: compare the ballot with the promised one
# rule: 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Acceptor):
    def may_accept(self, ballot):
        return True


paxos.main(acceptor=Wrong)
