# test: default-missing  a missing order is left out of the majority
# next: a missing order or a tie count as retreat
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/generals/python"))
import generals


class Wrong(generals.General):
    def value(self, campaign, path):
        return campaign.heard.get(path)

    def majority(self, values):
        known = [value for value in values if value]
        return super().majority(known) if known else None


Wrong().node.run()
