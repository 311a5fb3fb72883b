# test: observer-learn  a voter refuses local reads while it is looking
# next: answered local_read with error 11
# rule: 39
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/zab/python"))
import zab


class Wrong(zab.Voter):
    def on_local_read(self, msg):
        if self.leader:
            super().on_local_read(msg)
        else:
            self.node.reply(msg, zab.error(11, "no leader"))


zab.main(voter=Wrong)
