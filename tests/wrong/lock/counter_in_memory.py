# test: fence-restart  after a restart, tokens continue from the last existing znode
# next: save its counter
# rule: 27
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
import lock


class WrongServer(lock.Server):
    def restore(self):
        super().restore()
        self.counter = max([z["token"] for z in self.znodes] + list(self.last_xid), default=0)


lock.main(server=WrongServer)
