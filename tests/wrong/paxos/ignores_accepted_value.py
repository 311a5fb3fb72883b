# test: decree-adopt  the proposer always uses its own value
# next: may already be chosen
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Decree):
    def adopted_values(self):
        return {}


paxos.main(decree=Wrong)
