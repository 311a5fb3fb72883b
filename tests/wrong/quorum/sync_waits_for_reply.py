# test: storm  anti-entropy stops for good when one comparison gets no reply
# next: anti-entropy
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
from quorum import Quorum, SYNC_MS, main


class Wrong(Quorum):
    def sync(self):
        def answered(reply):
            if reply["body"]["type"] == "compare_ok":
                self.node.timer("sync", SYNC_MS, self.sync)
        other = self.others[self.node.random(len(self.others))]
        self.node.rpc(other, {"type": "compare", "path": "", "hashes": self.hashes("")}, answered)

    def on_compare(self, msg):
        super().on_compare(msg)
        if "msg_id" in msg["body"]:
            self.node.reply(msg, {"type": "compare_ok"})


main(Wrong)
