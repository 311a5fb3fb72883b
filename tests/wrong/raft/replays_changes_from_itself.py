# test: member-add  a restart replays added members onto a cluster of only this node
# next: even after a restart
# source: https://github.com/nats-io/nats-server/pull/7850  rule 35
# rule: 35
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def load(self):
        super().load()
        members, logged = {self.node.node_id}, list(self.changes)
        for at in range(1, len(logged)):
            before, after = set(logged[at - 1][1]), set(logged[at][1])
            members = (members | (after - before)) - (before - after)
            if after - before:
                self.changes[at] = (logged[at][0], sorted(members))


raft.main(Wrong)
