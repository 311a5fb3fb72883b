# test: use-two  stops retransmitting 20 s after its last write
# next: retransmitted after a loss
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    written = 0

    def on_write(self, msg):
        self.written = self.node.now()
        super().on_write(msg)

    def tell(self):
        if self.node.now() < self.written + 20000:
            super().tell()


vector.main(Wrong)
