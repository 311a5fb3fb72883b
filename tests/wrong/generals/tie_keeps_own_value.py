# test: default-tie  a tie goes to the node's own value
# next: a tie count as retreat
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/generals/python"))
import generals


class Wrong(generals.General):
    def majority(self, values):
        return values[0] if 2 * values.count("attack") == len(values) else super().majority(values)


Wrong().node.run()
