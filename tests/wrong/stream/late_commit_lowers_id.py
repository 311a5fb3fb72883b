# test: sink-crash  each commit sets the ID of the last published transaction, even to a lower one
# next: lower the ID of the last published transaction
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/stream/python"))
import stream


class Wrong(stream.Operator):
    def on_commit(self, msg):
        self.commit(msg["body"]["id"])
        self.publish(msg["body"]["id"], [])
        super().on_commit(msg)


stream.main(operator_class=Wrong)
