# test: group-rebalance  the 17th member of a group replaces the oldest
# next: any number of members
# rule: 34
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
import kafka


class Wrong(kafka.StateMachine):
    def rebalance(self, group, member):
        if member not in group.last_seen and len(group.last_seen) == 16:
            del group.last_seen[next(iter(group.last_seen))]
        super().rebalance(group, member)


kafka.main(state=Wrong)
