# test: persist-partitioned  appends a truncation record to its journal for entries that it is sent again
# next: restarted in between
# source: https://github.com/hashicorp/raft/pull/113 (rules 15 and 27)
# rule: 27, 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "right/raft"))
from journal import Journal, raft


class Wrong(Journal):
    def truncate_and_append(self, prev, entries):
        if entries and self.snapshot["index"] <= prev < self.last_index() <= prev + len(entries):
            self.drop_from(prev + 1)
            self.write("entries", prev + 1, [])
        super().truncate_and_append(prev, entries)


raft.main(Wrong)
