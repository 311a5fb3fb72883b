# test: view-logs  the new primary does not wait for the logs of the others
# next: with such messages from only
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vr/python"))
import vr


class Wrong(vr.Replica):
    def has_enough_offers(self):
        return self.node.node_id in self.offers


vr.main(Wrong)
