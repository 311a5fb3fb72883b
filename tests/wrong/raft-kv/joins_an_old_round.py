# test: read-leader-cut  ReadIndex: a read that comes while a round is under way is answered with it, though the others were asked before
# next: confirm its leadership with a majority
# rule: 9
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "right/raft-kv"))

from read_index import ReadIndex, raft_kv


class Wrong(ReadIndex):
    def read(self, msg):
        if self.reads and self.knows_what_is_committed():
            self.reads.append((self.reads[-1][0], msg))
        else:
            super().read(msg)


raft_kv.main(Wrong)
