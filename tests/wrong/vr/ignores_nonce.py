# test: recovery-stale  responses to an earlier recovery count
# next: compare their nonce
# rule: 24
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vr/python"))
import vr


class Wrong(vr.Replica):
    def is_fresh(self, response):
        return True


vr.main(Wrong)
