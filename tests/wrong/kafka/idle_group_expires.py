# test: group-rebalance  a group that has had no member for 30 s loses its offsets
# next: even without members
# rule: 33, 31
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
import kafka


class Wrong(kafka.StateMachine):
    def rebalance(self, group, member):
        if all(self.time - at > 30000 for at in group.last_seen.values()):
            group.committed.clear()
        super().rebalance(group, member)


kafka.main(state=Wrong)
