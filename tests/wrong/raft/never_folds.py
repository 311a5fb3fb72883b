# test: snap-restart  the log grows for ever
# next: save a snapshot
# rule: 30 then 34
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def take_snapshot(self):
        pass


raft.main(Wrong)
