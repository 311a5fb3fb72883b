# test: async-copy  a follower does not apply an entry that equals an earlier one
# next: by its content
# rule: 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Replica, main


class Wrong(Replica):
    def store(self, start, entries):
        for entry in entries[len(self.log) - start:]:
            self.extend_log([[] if entry in self.log else entry])


main(Wrong)
