"""Every log starts from a snapshot of the initial state, at index 5 of term 5, as in TiKV."""
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft  # noqa: E402


class Variant(raft.Raft):
    def load(self):
        self.snapshot.update(index=5, term=5)
        super().load()
        self.term = max(self.term, 5)


raft.main(Variant)
