# test: view-carried  it does not ask for which view the view_change in a new_view are
# next: and for this view
# rule: 25
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def is_justified(self, body):
        return any(Replica.is_justified(self, {**body, "view": c["view"]}) for c in body["changes"].values())


main(Wrong)
