# test: fence-restart  the expiry of a session is saved only with the next change
# next: a deletion that a timer causes
# rule: 27, 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
import lock


class WrongServer(lock.Server):
    def expire(self, session):
        self.save = lambda: None
        super().expire(session)
        del self.save


lock.main(server=WrongServer)
