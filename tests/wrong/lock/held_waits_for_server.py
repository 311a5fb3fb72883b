# test: lease-clocks  held is answered only while the lease is valid
# next: wait for the server
# rule: 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
import lock


class WrongClient(lock.Client):
    def on_held(self, msg):
        if self.has_lease() or not self.tokens:
            super().on_held(msg)


lock.main(client=WrongClient)
