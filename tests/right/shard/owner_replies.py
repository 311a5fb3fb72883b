"""The owner of a key replies to the client itself."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
import shard


class Direct(shard.Shard):
    def init(self, msg):
        self.node.on("routed", lambda routed: self.arrive(routed["body"]["request"]))
        super().init(msg)

    def arrive(self, msg):
        act = self.read if msg["body"]["type"] == "get" else self.write
        if self.is_mine(msg["body"]["key"]):
            self.node.reply(msg, act(msg["body"]))
        else:
            self.wait(lambda: self.serve(msg, act))

    def pass_on(self, msg, act):
        home = self.home(self.map["now"], msg["body"]["key"])
        if home == self.node.node_id:
            self.wait(lambda: self.serve(msg, act))
        else:
            self.node.send(home, {"type": "routed", "request": {"src": msg["src"], "body": msg["body"]}})


shard.main(Direct)
