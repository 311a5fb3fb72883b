# test: recovery-coordinator  a coordinator that gives up on the primary's commit replies with error 30
# next: give up with error 0
# rule: 22
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/spanner/python"))
import spanner


class Wrong(spanner.Transaction):
    def fail(self, code, text):
        super().fail(spanner.ABORTED, text)


spanner.main(transaction=Wrong)
