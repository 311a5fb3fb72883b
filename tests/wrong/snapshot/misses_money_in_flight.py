# test: channel-held  channels are not recorded
# next: record every deposit
# rule: 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/snapshot/python"))
import snapshot


class Wrong(snapshot.Branch):
    def record_deposit(self, sender, amount):
        pass


Wrong().node.run()
