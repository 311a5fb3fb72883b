# test: chain-broken  blocks that commit together are executed from the newest to the oldest
# next: In which order
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/hotstuff/python"))
import hotstuff  # noqa: E402


class Wrong(hotstuff.Replica):
    def commit(self, blocks, qc):
        queued = len(self.to_execute)
        super().commit(blocks, qc)
        self.to_execute[queued:] = reversed(self.to_execute[queued:])


hotstuff.main(Wrong)
