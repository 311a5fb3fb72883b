# test: handoff-alone  a hint is saved only if its key is new
# next: hinted handoff
# rule: 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
from quorum import Quorum, main


class Wrong(Quorum):
    def on_hint(self, msg):
        body = msg["body"]
        mine = self.hints.get(body["for"], {})
        if body["key"] not in mine:
            return super().on_hint(msg)
        mine[body["key"]] = self.merge(mine[body["key"]], body["state"])
        self.node.reply(msg, {"type": "hint_ok"})


main(Wrong)
