# test: storm  a checkpoint has room for 64 open rows
# next: exceed a fixed size
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/stream/python"))
import stream


class Wrong(stream.Operator):
    def load(self, id):
        state = super().load(id)
        return state and dict(state, open=state["open"][:64])


stream.main(operator_class=Wrong)
