# part: handoff  a replica asks the fallback nodes for its hints
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
from quorum import HINT_MS, Quorum, main


class Pulls(Quorum):
    def on_init(self, msg):
        super().on_init(msg)
        self.node.on("pull", self.on_pull)
        self.node.on("pulled", self.on_pulled)
        if self.node.node_id in self.replicas:
            self.pull()

    def schedule_handoff(self):
        pass

    def pull(self):
        def answered(msg):
            states = msg["body"].get("states")
            for key, state in (states or {}).items():
                self.learn(key, state)
            if states:
                self.node.send(msg["src"], {"type": "pulled", "states": states})
        for name in self.standins:
            self.node.rpc(name, {"type": "pull"}, answered, HINT_MS)
        self.node.timer("pull", HINT_MS, self.pull)

    def on_pull(self, msg):
        self.node.reply(msg, {"type": "pull_ok", "states": self.hints.get(msg["src"], {})})

    def on_pulled(self, msg):
        mine, given = self.hints.get(msg["src"], {}), msg["body"]["states"]
        self.hints[msg["src"]] = {key: state for key, state in mine.items() if given.get(key) != state}
        self.save()


main(Pulls)
