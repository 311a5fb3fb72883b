# test: lease-delay  the lease is counted from the reply
# next: from when it sent the keep-alive
# rule: 22
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
import lock


class WrongClient(lock.Client):
    def extend_lease(self, sent):
        super().extend_lease(self.clock())


lock.main(client=WrongClient)
