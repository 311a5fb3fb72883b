# test: storm  a window start is truncated to 32 bits
# next: more than 32 bits
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/stream/python"))
import stream


class Wrong(stream.Operator):
    def window_start(self, time):
        return super().window_start(time % 2**32)


stream.main(operator_class=Wrong)
