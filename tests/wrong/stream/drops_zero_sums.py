# test: window-sums  a row whose sum is zero is left out
# next: a sum be zero
# rule: 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/stream/python"))
import stream


class Wrong(stream.Operator):
    def process_record(self, source, record):
        super().process_record(source, record)
        self.sums = {window: total for window, total in self.sums.items() if total}


stream.main(operator_class=Wrong)
