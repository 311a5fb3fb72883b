# test: fence-restart  a client without a session accepts any open_ok
# next: previous incarnation
# rule: 29
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
import lock


class WrongClient(lock.Client):
    def on_open_ok(self, msg):
        self.nonce = msg["body"]["nonce"] if self.session is None else self.nonce
        super().on_open_ok(msg)


lock.main(client=WrongClient)
