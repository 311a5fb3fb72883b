# test: decree-quorum  a proposer remembers at most 32 waiting clients
# next: keep every one of them
# rule: 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Decree):
    def on_propose(self, msg):
        if len(self.clients) < 32:
            super().on_propose(msg)


paxos.main(decree=Wrong)
