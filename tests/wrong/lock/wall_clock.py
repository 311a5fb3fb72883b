# test: lease-clocks  the client measures its lease on the wall clock
# next: monotonic clock
# rule: 23
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
import lock


class WrongClient(lock.Client):
    def clock(self):
        return self.node.wall()


lock.main(client=WrongClient)
