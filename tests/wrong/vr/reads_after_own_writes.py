# test: view-partition  a primary without uncommitted operations reads its own map
# next: send reads through the log
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vr/python"))
import vr


class Wrong(vr.Replica):
    def on_request(self, msg):
        if msg["body"]["type"] == "read" and self.is_primary() and self.commit == len(self.log):
            self.node.reply(msg, self.store.execute(msg["body"]))
        else:
            super().on_request(msg)


vr.main(Wrong)
