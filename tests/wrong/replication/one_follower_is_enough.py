# test: sync-majority  the leader waits for one follower, whatever the cluster size
# next: which acknowledgements does the leader count
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Replica, main


class Wrong(Replica):
    def majority(self):
        return 2


main(Wrong)
