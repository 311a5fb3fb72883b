# test: watch-order  a waiter takes the lock when its predecessor is deleted
# next: only a waiter
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
import lock


class WrongClient(lock.Client):
    def on_deleted(self, msg):
        self.on_first(msg)


lock.main(client=WrongClient)
