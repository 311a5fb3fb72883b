# test: decree-adopt  a new ballot resets the adopted value, but not the ballot of the best vote
# next: do with the vote in that promise
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Decree):
    best = 0

    def adopted_values(self):
        adopted = {}
        for vote in (vote for accepted in self.promises.values() for vote in accepted):
            if vote["ballot"] > self.best:
                self.best, adopted = vote["ballot"], {vote["slot"]: vote["value"]}
        return adopted


paxos.main(decree=Wrong)
