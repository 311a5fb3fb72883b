# test: window-sums  a record that equals the previous one of its source counts as a duplicate
# next: equals an earlier one
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/stream/python"))
import stream


class Wrong(stream.Operator):
    previous = {}

    def process_record(self, source, record):
        is_repeat, self.previous[source] = self.previous.get(source) == record, record
        super().process_record(source, dict(record, value=0) if is_repeat else record)


stream.main(operator_class=Wrong)
