# test: decree-quorum  a duplicated accept_ok counts twice
# next: counting each acceptor once
# rule: 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Decree):
    def on_accept_ok(self, msg):
        self.count = getattr(self, "count", 0) + 1
        super().on_accept_ok(dict(msg, src=str(self.count)))


paxos.main(decree=Wrong)
