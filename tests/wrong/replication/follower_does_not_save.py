# test: async-restart  only the leader saves its log
# next: does a follower save each entry
# rule: 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Replica, main


class Wrong(Replica):
    def save(self):
        if self.is_leader:
            super().save()


main(Wrong)
