# test: session-expiry  an expired session loses only its first znode
# next: delete all of its znodes
# rule: 7
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
import lock


class WrongServer(lock.Server):
    def expire(self, session):
        del self.last_xid[session]
        for znode in self.znodes_of(session)[:1]:
            self.remove(znode)


lock.main(server=WrongServer)
