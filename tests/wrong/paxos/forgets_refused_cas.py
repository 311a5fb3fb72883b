# test: failover-partition  a refused cas is not recorded in its session, so a retry runs again
# next: even if that is error 20 or 22
# rule: 32
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Replica):
    def reply_to_clients(self):
        super().reply_to_clients()
        self.store.sessions = {name: last for name, last in self.store.sessions.items() if last[1]["type"] != "error"}
        self.leader.assigned.clear()


paxos.main(replica=Wrong)
