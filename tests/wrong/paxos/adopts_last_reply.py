# test: decree-adopt  the proposer adopts the value that it heard last
# next: compare the accepted ballots
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Decree):
    def adopted_values(self):
        return {vote["slot"]: vote["value"] for accepted in self.promises.values() for vote in accepted}


paxos.main(decree=Wrong)
