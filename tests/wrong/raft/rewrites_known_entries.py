# test: persist-partitioned  deletes the entries that it is sent again, saves, appends them and saves
# next: restarted in between
# source: https://github.com/hashicorp/raft/pull/113 (rules 15 and 27)
# rule: 27, 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def truncate_and_append(self, prev, entries):
        if entries and self.snapshot["index"] <= prev < self.last_index() <= prev + len(entries):
            self.drop_from(prev + 1)
            self.save_log(prev + 1)
        super().truncate_and_append(prev, entries)


raft.main(Wrong)
