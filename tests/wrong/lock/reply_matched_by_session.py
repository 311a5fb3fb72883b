# test: fence-restart  a late reply to an earlier request is taken for the current one
# next: late reply
# rule: 1, 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
import lock


class WrongClient(lock.Client):
    def on_updated(self, msg):
        if self.requests and self.requests[0]["body"]["type"] == "release":
            msg["body"]["xid"] = self.xid
        super().on_updated(msg)


lock.main(client=WrongClient)
