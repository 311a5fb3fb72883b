# test: duel-crash  a vote for the same value in the promised ballot is not saved, so a crash restores the older ballot
# next: accepts the same value again in a higher ballot
# rule: 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Acceptor):
    def accept(self, vote):
        old = self.accepted.get(vote["slot"])
        if old and old["value"] == vote["value"] and vote["ballot"] == self.promised:
            self.accepted[vote["slot"]] = vote
        else:
            super().accept(vote)


paxos.main(acceptor=Wrong)
