# test: duel-crash  a late vote in an earlier ballot counts for the current one
# next: once per ballot
# rule: 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Decree):
    def is_current(self, msg):
        return self.ballot != 0 if msg["body"]["type"] == "accept_ok" else super().is_current(msg)


paxos.main(decree=Wrong)
