# test: watch-herd  every waiter watches the holder
# next: herd effect
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
import lock


class WrongServer(lock.Server):
    def ahead_of(self, znode):
        return super().ahead_of(znode)[:1]


lock.main(server=WrongServer)
