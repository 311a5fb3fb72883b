# test: isr-shrink  the leader forgets an unanswered ISR change at its next tick
# next: from the moment it sends the cas
# rule: 12, 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
import kafka


class Wrong(kafka.Broker):
    def review_isr(self, retry=False):
        if retry:
            self.proposed_isr = None
        super().review_isr(retry)


kafka.main(Wrong)
