# test: fence-restart  a new session is saved only with the next change
# next: a new session
# rule: 28
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
import lock


class WrongServer(lock.Server):
    def on_open(self, msg):
        self.save = lambda: None
        super().on_open(msg)
        del self.save


lock.main(server=WrongServer)
