# test: storm  only the commander's and the sender's signatures are verified
# next: every signature
# rule: 17
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/generals/python"))
import generals


class Wrong(generals.General):
    def is_authentic(self, campaign, order, path, chain):
        ends = (path[0], path[-1]), [chain[0], chain[-1]]
        return len(chain) == len(path) and super().is_authentic(campaign, order, *ends)


Wrong().node.run()
