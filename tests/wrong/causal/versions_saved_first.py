# test: leaders-restart  the received versions are saved before their writes, in another file
# next: -
# rule: 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/causal/python"))
from causal import Replica, main


class Wrong(Replica):
    def save(self):
        self.node.save("versions", list(self.writes))
        super().save()

    def on_replicate(self, msg):
        known, writes = self.node.load("versions") or [], msg["body"]["writes"]
        msg["body"]["writes"] = [write for write in writes if write[0] not in known]
        super().on_replicate(msg)
        self.node.send(msg["src"], {"type": "ack", "versions": [write[0] for write in writes]})


main(Wrong)
