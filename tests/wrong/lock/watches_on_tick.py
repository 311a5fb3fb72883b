# test: watch-herd  after an event, the watch is set again only with the next keep-alive
# next: again after each event
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
import lock


class WrongServer(lock.Server):
    def remove(self, znode):
        waiters = self.watchers_of(znode)
        if self.ahead_of(znode):
            for waiter in waiters:
                del self.watches[waiter["token"]]
        super().remove(znode)


lock.main(server=WrongServer)
