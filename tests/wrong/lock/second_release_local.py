# test: watch-loss  a release is acknowledged immediately if the node knows of no znode
# next: knows of no znode
# rule: 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
import lock


class WrongClient(lock.Client):
    def on_request(self, msg):
        body = msg["body"]
        if body["type"] == "release" and type(body.get("lock")) is str and body["lock"] not in self.tokens:
            self.node.reply(msg, {"type": "release_ok"})
        else:
            super().on_request(msg)


lock.main(client=WrongClient)
