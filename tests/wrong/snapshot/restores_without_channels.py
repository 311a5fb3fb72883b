# test: restore-crash  a restore drops the recorded deposits
# next: recorded in flight
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/snapshot/python"))
import snapshot


class Wrong(snapshot.Branch):
    def restored_balance(self, part):
        return part["balance"]


Wrong().node.run()
