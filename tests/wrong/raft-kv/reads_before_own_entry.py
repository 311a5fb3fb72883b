# test: read-leader-cut  ReadIndex by a leader that has committed nothing in its own term: it may not know what others were told
# next: its own term before serving reads
# rule: 9
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "right/raft-kv"))
from read_index import ReadIndex, raft_kv


class Wrong(ReadIndex):
    def knows_what_is_committed(self):
        return True


raft_kv.main(Wrong)
