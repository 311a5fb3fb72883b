# test: coordinator-back  accounts of a recovered commit stay closed to transfers for good
# next: marked as busy on n1
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    def wake_coordinator(self):
        super().wake_coordinator()
        self.busy = {account for t in self.active.values() for account in t.changes()}

    def begin(self, request, changes):
        if request["body"]["type"] == "transfer" and self.busy & set(changes):
            self.node.reply_error(request, 11, "an account is busy")
        else:
            super().begin(request, changes)


main(Wrong)
