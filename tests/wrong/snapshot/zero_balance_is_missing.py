# test: restore-crash  a recorded balance of 0 is restored as the opening balance
# next: replace its balance
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/snapshot/python"))
import snapshot


class Wrong(snapshot.Branch):
    def restored_balance(self, part):
        return super().restored_balance(dict(part, balance=part["balance"] or snapshot.OPENING_BALANCE))


Wrong().node.run()
