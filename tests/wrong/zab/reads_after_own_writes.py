# test: sync-failover  a leader without outstanding proposals reads its own map
# next: broadcast reads too
# rule: 33
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/zab/python"))
import zab


class Wrong(zab.Voter):
    def submit(self, msg):
        is_idle = self.leadership and self.leadership.is_established() and self.delivered == len(self.history.txns)
        if msg["body"]["type"] == "read" and is_idle:
            self.node.reply(msg, self.store.read(msg["body"], "read_ok"))
        else:
            super().submit(msg)


zab.main(voter=Wrong)
