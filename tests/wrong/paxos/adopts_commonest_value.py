# test: decree-adopt  the proposer adopts the value that most promises report
# next: compare the accepted ballots
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Decree):
    def adopted_values(self):
        votes = [vote for accepted in self.promises.values() for vote in accepted]

        def rank(vote):
            return sum(other["value"] == vote["value"] for other in votes), vote["ballot"]
        return {vote["slot"]: vote["value"] for vote in sorted(votes, key=rank)}


paxos.main(decree=Wrong)
