# test: siblings-many  each write of a node counts as newer than its last one, also when another client made it
# next: can it detect concurrent writes
# rule: 7
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
import quorum


class Wrong(quorum.Quorum):
    def write(self, key, context, values):
        me = self.node.node_id
        last = self.states.get(key, quorum.empty())["seen"].get(me, 0)
        super().write(key, {**context, me: max(last, context.get(me, 0))}, values)


quorum.main(Wrong)
