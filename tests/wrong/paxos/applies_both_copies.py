# test: failover-partition  only the leader checks the sessions, so a command that is chosen twice runs twice
# next: check the session when it applies a slot
# rule: 31
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Store):
    def apply(self, command):
        self.sessions[command["session"]] = (command["seq"], self.execute(command))


paxos.main(store=Wrong)
