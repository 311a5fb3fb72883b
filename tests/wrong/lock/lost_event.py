# test: watch-loss  a watch event is sent once, and the waiter never checks again
# next: watch event was lost
# rule: 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
import lock


class WrongClient(lock.Client):
    def restore_watches(self, watching):
        pass


lock.main(client=WrongClient)
