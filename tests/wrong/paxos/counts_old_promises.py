# test: duel-crash  a late reply to an earlier ballot counts for the current one
# next: only for the current ballot
# rule: 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Decree):
    def is_current(self, msg):
        return self.ballot != 0 if msg["body"]["type"] == "prepare_ok" else super().is_current(msg)


paxos.main(decree=Wrong)
