# test: use-two  starts its retransmissions only when it hears from another replica
# next: retransmitted after a loss
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def on_write(self, msg):
        telling, self.telling = self.telling, True
        super().on_write(msg)
        self.telling = telling


vector.main(Wrong)
