# test: sink-crash  the output and the ID of its last transaction are saved separately
# next: saved in one write
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/stream/python"))
import stream


class Wrong(stream.Operator):
    def reset(self, state):
        super().reset(state)
        self.output = {"committed": self.node.load("committed") or 0, "rows": self.node.load("rows") or []}

    def publish(self, transaction, rows):
        self.output = {"committed": transaction, "rows": self.output["rows"] + rows}
        self.node.save("rows", self.output["rows"])
        self.node.save("committed", transaction)


stream.main(operator_class=Wrong)
