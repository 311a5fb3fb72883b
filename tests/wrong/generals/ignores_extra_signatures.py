# test: signed-late  a chain may be longer than its path
# next: verify every signature
# rule: 17 then 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/generals/python"))
from generals import General


class Wrong(General):
    def is_authentic(self, campaign, order, path, chain):
        return super().is_authentic(campaign, order, path, chain[:len(path)])


Wrong().node.run()
