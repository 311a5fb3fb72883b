# test: signed-three  of two signed orders, the first is obeyed
# next: retreat unless it has exactly one
# rule: 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/generals/python"))
import generals


class Wrong(generals.General):
    def choice(self, orders):
        return orders[0] if orders else "retreat"


Wrong().node.run()
