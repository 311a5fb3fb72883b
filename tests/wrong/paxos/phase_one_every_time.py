# test: log-cost  the leader takes a new ballot for each command
# next: run phase 1 once
# rule: 25
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Leader):
    def on_accept_ok(self, msg):
        super().on_accept_ok(msg)
        if self.prepared and not self.proposals:
            self.stop()


paxos.main(leader=Wrong)
