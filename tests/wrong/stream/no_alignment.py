# test: barrier-align  records behind a barrier get into the checkpoint
# next: hold back what follows a barrier
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/stream/python"))
import stream


class Wrong(stream.Operator):
    def must_hold(self, msg):
        return False


stream.main(operator_class=Wrong)
