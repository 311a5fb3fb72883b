# test: read-crash  deletes the entries that it is sent again, saves, appends them and saves
# next: restarted in between
# source: https://github.com/hashicorp/raft/pull/113 (rule 11)
# rule: 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Wrong(raft_kv.RaftKv):
    def truncate_and_append(self, previous, entries):
        if entries and previous < self.last_index() <= previous + len(entries):
            del self.log[previous - self.snapshot["index"]:]
            self.save_log()
        super().truncate_and_append(previous, entries)


raft_kv.main(Wrong)
