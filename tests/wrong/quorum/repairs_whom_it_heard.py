# test: repair-read  who has answered a client looks no more at the answers that come later
# next: this replica missed the write
# rule: 15
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
from quorum import Quorum, main, empty, PATIENCE_MS


class Wrong(Quorum):
    def sync(self):
        pass  # part 5 comes later

    def on_get(self, msg):
        if self.check(msg) is None:
            return
        key, states = msg["body"]["key"], {}

        def enough(answers):
            state = empty()
            for answer in answers:
                state = self.merge(state, answer)
            self.node.reply(msg, {"type": "get_ok", "values": list(state["values"].values()), "context": state["seen"]})
            self.repair(key, states)
        add = self.collect(self.r, enough, lambda: self.node.reply_error(msg, 11, "too few nodes answer"))

        def take(name, state):
            states[name] = state
            add(name, state)
        take(self.node.node_id, self.states.get(key, empty()))
        for name in self.others:
            self.node.rpc(name, {"type": "fetch", "key": key},
                          lambda a: a["body"]["type"] == "fetch_ok" and take(a["src"], a["body"]["state"]), PATIENCE_MS)


main(Wrong)
