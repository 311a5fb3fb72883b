# test: traitor-backup  it takes a pre_prepare from any node
# next: comes from the primary
# rule: 5
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def pre_prepare(self, name, body):
        super().pre_prepare(self.primary(body["view"]), body)


main(Wrong)
