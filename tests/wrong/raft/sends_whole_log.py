# test: snap-install  a follower catches up from a log that is never compacted
# next: save a snapshot
# rule: 30, 33 then 34
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def take_snapshot(self):
        pass


raft.main(Wrong)
