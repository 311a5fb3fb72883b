# test: sink-crash  the output is saved with its new rows, and then again with their transaction's ID
# next: saved in one write
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/stream/python"))
import stream


class Wrong(stream.Operator):
    def publish(self, transaction, rows):
        super().publish(self.output["committed"], rows)
        super().publish(transaction, [])


stream.main(operator_class=Wrong)
