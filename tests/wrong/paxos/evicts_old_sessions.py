# test: failover-gaps  the session table keeps only the latest 128 sessions
# next: however many sessions there are
# rule: 31, 32
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Store):
    def apply(self, command):
        super().apply(command)
        if len(self.sessions) > 128:
            del self.sessions[next(iter(self.sessions))]


paxos.main(store=Wrong)
