# test: fence-pause  a client stops its keep-alives after 45 s in jeopardy
# next: ever stop trying
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
import lock


class WrongClient(lock.Client):
    def keep_alive(self):
        if not self.lease_end or self.clock() < self.lease_end + 45000:
            super().keep_alive()

    def send_request(self):
        if self.has_lease():
            super().send_request()


lock.main(client=WrongClient)
