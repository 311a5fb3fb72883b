# test: storm  ReadIndex, and any word of a follower that comes after the read counts, also the answer to an older question
# next: confirm its leadership with a majority
# rule: 9
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "right/raft-kv"))

from read_index import ReadIndex, raft_kv


class Wrong(ReadIndex):
    def on_confirmed(self, src, body):
        newest = self.reads[-1][0] if self.reads else body["round"]
        super().on_confirmed(src, dict(body, round=newest))


raft_kv.main(Wrong)
