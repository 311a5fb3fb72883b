# test: sink-commit  a row is published when its window fires
# next: wait for commit
# rule: 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/stream/python"))
import stream


class Wrong(stream.Operator):
    def emit(self, row):
        self.publish(0, [row])


stream.main(operator_class=Wrong)
