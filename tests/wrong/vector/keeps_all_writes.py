# test: use-two  a write is put beside the others, also beside those that it has seen
# next: compare the version vectors of the two writes
# rule: 11
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def on_write(self, msg):
        old = self.versions
        super().on_write(msg)
        self.versions += old


vector.main(Wrong)
