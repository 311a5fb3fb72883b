# test: failover-partition  a leader counts a late vote from its earlier ballot
# next: once per ballot
# rule: 22
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Leader):
    def is_current(self, msg):
        return msg["body"]["type"] == "accept_ok" or super().is_current(msg)


paxos.main(leader=Wrong)
