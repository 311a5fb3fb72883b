# test: failover-time  each retry of a client restarts the election timeout
# next: retries restart that timer
# rule: 27
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Replica):
    def on_request(self, msg):
        self.extend_deadline()
        super().on_request(msg)


paxos.main(replica=Wrong)
