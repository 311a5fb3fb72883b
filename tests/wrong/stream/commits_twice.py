# test: sink-crash  a restore publishes a transaction again
# next: which transactions it has committed
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/stream/python"))
import stream


class Wrong(stream.Operator):
    def is_published(self, transaction):
        return False


stream.main(operator_class=Wrong)
