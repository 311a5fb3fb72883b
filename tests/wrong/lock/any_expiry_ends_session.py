# test: fence-restart  a late "expired" for an earlier session ends the current one
# next: earlier session
# rule: 8, 29
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
import lock


class WrongClient(lock.Client):
    def on_expired(self, msg):
        super().on_expired({"body": {"session": self.session}})


lock.main(client=WrongClient)
