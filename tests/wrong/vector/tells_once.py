# test: use-two  tells the others of a write when it comes, and never again
# next: retransmitted after a loss
# rule: 13
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def keep_telling(self):
        pass


vector.main(Wrong)
