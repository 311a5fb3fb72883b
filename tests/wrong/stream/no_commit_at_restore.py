# test: sink-crash  a lost commit is not made up for
# next: does restore commit
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/stream/python"))
import stream


class Wrong(stream.Operator):
    def restore(self, id):
        return {}


stream.main(operator_class=Wrong)
