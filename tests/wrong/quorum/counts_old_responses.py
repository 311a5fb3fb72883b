# test: enough-two  a late response to an earlier get counts towards the key's next one
# next: another request
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
from quorum import Quorum, main


class Wrong(Quorum):
    def on_init(self, msg):
        super().on_init(msg)
        self.gets = {}
        self.node.on("fetched", self.on_fetched)

    def on_get(self, msg):
        self.gets.setdefault(msg["body"]["key"], []).append(msg)
        for name in self.others:
            self.node.send(name, {"type": "fetch", "key": msg["body"]["key"]})

    def on_fetch(self, msg):
        key = msg["body"]["key"]
        state = self.states.get(key, {"seen": {}, "values": {}})
        self.node.send(msg["src"], {"type": "fetched", "key": key, "state": state})

    def on_fetched(self, msg):
        key, state = msg["body"]["key"], msg["body"]["state"]
        state = self.merge(state, self.states.get(key, state))
        for get in self.gets.pop(key, []):
            self.node.reply(get, {"type": "get_ok", "values": list(state["values"].values()), "context": state["seen"]})


main(Wrong)
