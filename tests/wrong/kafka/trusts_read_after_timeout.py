# test: isr-shrink  after 3 s, a read of the old metadata counts as proof that the cas has failed
# next: from the moment it sends the cas
# rule: 12, 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
import kafka


class Wrong(kafka.Broker):
    settled_at = 0

    def adopt(self, metadata):
        if not self.proposed_isr or self.node.now() - self.settled_at > 3000:
            self.proposed_isr, self.settled_at = None, self.node.now()
        super().adopt(metadata)


kafka.main(Wrong)
