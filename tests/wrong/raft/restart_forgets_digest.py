# test: snap-restart  starts from its snapshot with the digest 0
# next: restore the digest from that snapshot
# rule: 34, 19
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def start(self, msg):
        super().start(msg)
        self.digest = 0


raft.main(Wrong)
