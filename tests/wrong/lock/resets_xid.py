# test: lease-delay  a new session resets the request number, although a request is open
# next: which session and request number
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
import lock


class WrongClient(lock.Client):
    def forget_znodes(self):
        super().forget_znodes()
        self.xid = 0


class WrongServer(lock.Server):
    def on_update(self, client, body):
        if self.is_new(body) or self.find(body["session"], body["lock"]):
            super().on_update(client, body)
        else:
            self.node.send(client, dict(body, type="updated", token=0))


lock.main(server=WrongServer, client=WrongClient)
