# test: signed-late  an order counts after its round
# next: and the round
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/generals/python"))
import generals


class Wrong(generals.General):
    def is_in_time(self, campaign, path):
        return True


Wrong().node.run()
