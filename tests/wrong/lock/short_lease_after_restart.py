# test: fence-restart  a restored session gets only half a lease
# next: full lease
# rule: 22, 28
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
import lock


class WrongServer(lock.Server):
    def resume_sessions(self):
        for session in self.last_xid:
            self.node.timer(f"session {session}", lock.LEASE_MS // 2, lambda session=session: self.expire(session))


lock.main(server=WrongServer)
