# test: default-impostor  a later oral order replaces the first one for its path
# next: first valid order
# rule: 12 then 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/generals/python"))
from generals import General


class Wrong(General):
    def is_new(self, campaign, path, order):
        return not campaign.sign or super().is_new(campaign, path, order)


Wrong().node.run()
