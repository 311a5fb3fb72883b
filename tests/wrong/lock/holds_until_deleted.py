# test: storm  a node holds a released lock until the server has replied
# next: before it sends the delete
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
import lock


class WrongClient(lock.Client):
    def start_request(self):
        self.xid += 1
        self.send_request()

    def on_updated(self, msg):
        body = msg["body"]
        if self.requests and (body["session"], body["xid"]) == (self.session, self.xid) and body["token"] is None:
            self.forget(body["lock"])
        super().on_updated(msg)


lock.main(client=WrongClient)
