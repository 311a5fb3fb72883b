# test: failover-gaps  a new leader ignores the votes that the promises report
# next: may already be chosen
# rule: 12, 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Leader):
    def adopted_values(self):
        return {}


paxos.main(leader=Wrong)
