# test: duel-crash  an acceptor discards its promise when it learns the chosen value
# next: can the promised ballot ever decrease
# source: https://github.com/scylladb/scylladb/issues/6154  rule 3
# rule: 2, 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Decree):
    def on_chosen(self, msg):
        if self.chosen is None:
            self.ballots.acceptor.promised = 0
            self.ballots.acceptor.save()
        super().on_chosen(msg)


paxos.main(decree=Wrong)
