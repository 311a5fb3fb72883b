# test: sync-failover  a node that believes it leads reads its own map
# next: broadcast reads too
# rule: 33
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/zab/python"))
import zab


class Wrong(zab.Voter):
    def submit(self, msg):
        if msg["body"]["type"] == "read" and self.leadership and self.leadership.is_established():
            self.node.reply(msg, self.store.read(msg["body"], "read_ok"))
        else:
            super().submit(msg)


zab.main(voter=Wrong)
