"""The node of the figure-8 demo. It has the bug of tests/wrong/raft/commits_old_term.py, and draws its state."""
from figure_8 import Drawn, raft


class CommitsOldTerm(Drawn):
    rule_size = 2.5  # two leaders commit at the same index

    def may_commit(self, index):
        """The demo's twin has the setting, and with it the correct rule."""
        return super().may_commit(index) if self.node.config.get("current_term_only") else True

    def first_entry(self):
        pass


raft.main(CommitsOldTerm)
