# test: snap-install-lossy  entries of an old message that begins before the snapshot are put behind it
# next: stored and applied at its own index
# rule: 11, 18
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def truncate_and_append(self, prev_index, entries):
        super().truncate_and_append(max(prev_index, self.snapshot["index"]), entries)


raft.main(Wrong)
