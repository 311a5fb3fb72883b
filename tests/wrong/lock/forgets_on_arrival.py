# test: watch-loss  a node forgets its znode when a release arrives, not when it sends the delete
# next: Can the reply to an enqueue
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
import lock


class WrongClient(lock.Client):
    def on_request(self, msg):
        if msg["body"]["type"] == "release" and type(msg["body"].get("lock")) is str:
            self.forget(msg["body"]["lock"])
        super().on_request(msg)

    def start_request(self):
        self.xid += 1
        self.send_request()


lock.main(client=WrongClient)
