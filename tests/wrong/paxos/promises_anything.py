# test: acceptor-promise  every prepare is granted
# next: compare each prepare
# rule: 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Acceptor):
    def may_promise(self, ballot):
        return True


paxos.main(acceptor=Wrong)
