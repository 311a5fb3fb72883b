# test: group-rebalance  a crashed consumer keeps its keys
# next: are silent members removed
# rule: 34
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
from kafka import StateMachine, main  # noqa: E402


class Wrong(StateMachine):
    def rebalance(self, group, member):
        self.time = 0
        super().rebalance(group, member)


main(state=Wrong)
