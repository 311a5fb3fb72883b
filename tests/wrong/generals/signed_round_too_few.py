# test: signed-collusion  SM(m) stops after m rounds
# next: in all m + 1 rounds
# rule: 19, 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/generals/python"))
import generals


class Wrong(generals.General):
    def relay(self, campaign, order, path, chain):
        if not campaign.sign or len(path) < 2:
            super().relay(campaign, order, path, chain)


Wrong().node.run()
