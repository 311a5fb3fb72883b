# test: sink-commit  rows are published before the checkpoint is complete
# next: wait for commit
# rule: 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/stream/python"))
import stream


class Wrong(stream.Operator):
    def save_checkpoint(self, id):
        super().save_checkpoint(id)
        self.commit(id)


stream.main(operator_class=Wrong)
