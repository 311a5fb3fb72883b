# test: snapshot-oracle  the oracle starts again from zero after a crash
# next: remember the last timestamp
# rule: 8
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/spanner/python"))
import spanner


class Wrong(spanner.Clock):
    def load(self):
        pass


spanner.main(clock=Wrong)
