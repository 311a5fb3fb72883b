# test: isr-shrink  of two followers that one cas adds, the leader waits only for the first
# next: wait for a joining follower
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
from kafka import Broker, main


class Wrong(Broker):
    def review_isr(self, retry=False):
        if retry:
            super().review_isr(retry)

    def replicas_to_wait_for(self):
        joining = [name for name in self.proposed_isr or [] if name not in self.metadata["isr"]]
        return {*self.metadata["isr"], *joining[:1]}


main(Wrong)
