"""The node of the figure-8 demo. It has the bug of tests/wrong/raft/commits_old_term.py, and draws its state."""
from figure_8 import Drawn, raft


class CommitsOldTerm(Drawn):
    rule_size = 2.5  # two leaders commit at the same index

    def may_commit(self, index):
        return True

    def first_entry(self):
        pass


raft.main(CommitsOldTerm)
