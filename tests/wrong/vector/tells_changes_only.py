# test: use-two  tells its values whenever they have changed, and never again
# next: retransmitted after a loss
# rule: 13
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    told = None

    def tell_again(self):
        self.telling = False
        if self.told != self.versions:
            self.told = self.versions
            self.tell()


vector.main(Wrong)
