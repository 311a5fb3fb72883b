# test: recursion-seven  two rounds are used for two faults
# next: run all m + 1 rounds
# rule: 13, 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/generals/python"))
import generals


class Wrong(generals.General):
    def rounds(self, faults):
        return min(faults + 1, 2)


Wrong().node.run()
