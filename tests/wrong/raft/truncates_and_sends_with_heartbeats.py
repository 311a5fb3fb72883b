# test: log-late  a follower always truncates its log, and entries go out only with heartbeats
# next: truncate its log even when no entry conflicts
# rule: 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def truncate_and_append(self, prev_index, entries):
        if entries:
            self.drop_from(prev_index + 1)
            self.add(entries)
            self.save_log(prev_index + 1)

    def replicate(self, peer):
        pass


raft.main(Wrong)
