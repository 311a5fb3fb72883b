# test: barrier-restore  only the last ten checkpoints are kept
# next: keep all earlier ones
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/stream/python"))
import stream


class Wrong(stream.Operator):
    def save_checkpoint(self, id):
        super().save_checkpoint(id)
        self.node.save(f"checkpoint-{id - 10}", None)


stream.main(operator_class=Wrong)
