# test: signed-three  only the sender's signature is verified
# next: verify every signature
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/generals/python"))
import generals


class Wrong(generals.General):
    def is_authentic(self, campaign, order, path, chain):
        return chain[-1] == self.signature(path[-1], campaign.id, order)


Wrong().node.run()
