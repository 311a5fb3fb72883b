# test: enough-garbage  any context is taken for a version vector
# next: n1 exited with status 1
# rule: 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
from quorum import Quorum, main


class Wrong(Quorum):
    def check(self, msg):
        context = msg["body"].pop("context", None) or {}
        return None if super().check(msg) is None else context


main(Wrong)
