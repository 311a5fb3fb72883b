# test: snap-bounded  nothing is on disk, so it stays small
# next: Are entries saved
# rule: 27, 26
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def save_term_and_vote(self):
        pass

    def save_log(self, first):
        pass


raft.main(Wrong)
