# test: count-restart  begins to count anew after each crash
# next: save every change to its clock
# rule: 4
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def on_init(self, msg):
        super().on_init(msg)
        self.time = {}


vector.main(Wrong)
