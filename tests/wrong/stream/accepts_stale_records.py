# test: barrier-stale  n1 ignores the epoch
# next: earlier epoch
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/stream/python"))
import stream


class Wrong(stream.Operator):
    def is_current(self, msg):
        return True


stream.main(operator_class=Wrong)
