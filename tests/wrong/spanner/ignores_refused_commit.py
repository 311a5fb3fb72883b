# test: recovery-coordinator  the coordinator continues after a reader has rolled it back
# next: if its primary refuses
# rule: 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/spanner/python"))
import spanner


class Wrong(spanner.Transaction):
    def on_commit(self, committed):
        super().on_commit(True)


spanner.main(transaction=Wrong)
