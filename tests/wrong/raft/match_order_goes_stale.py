# test: log-concurrent  members are sorted by match index only when they pass the commit index
# next: how many nodes had acknowledged
# source: https://github.com/databendlabs/openraft/issues/1802  rule 13
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def first_entry(self):
        self.order, self.seen, self.reached = [], {}, 0
        super().first_entry()

    def majority_match(self):
        match = {n: self.last_index() if n == self.node.node_id else self.followers[n].match for n in self.members()}
        if set(self.order) != set(match):
            self.order, self.reached = sorted(match, key=match.get, reverse=True), super().majority_match()
            self.seen = match
        for name in match:
            if self.seen[name] <= self.reached < match[name]:
                at = self.order.index(name)
                self.order.remove(name)
                while at and match[self.order[at - 1]] < match[name]:
                    at -= 1
                self.order.insert(at, name)
                self.reached = max(self.reached, match[self.order[self.majority() - 1]])
        self.seen = match
        return self.reached


raft.main(Wrong)
