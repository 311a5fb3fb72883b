# test: failover-gaps  a new leader merges the reported votes from the newest, not by slot
# next: compare the accepted ballots in all promises
# source: https://github.com/Cjen1/OCons/pull/21  rule 21
# rule: 12, 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Leader):
    def adopted_values(self):
        last = max(super().adopted_values(), default=0)
        for votes in self.promises.values():
            shift = last - max((vote["slot"] for vote in votes), default=last)
            for vote in votes:
                vote["slot"] += shift
        return super().adopted_values()


paxos.main(leader=Wrong)
