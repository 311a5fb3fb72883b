# test: isr-shrink  the leader stops waiting for a follower whose removal has got no reply for seconds
# next: not yet removed
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
import kafka


class Wrong(kafka.Broker):
    def replicas_to_wait_for(self):
        leaving = set(self.metadata["isr"]) - set(self.proposed_isr or self.metadata["isr"])
        overdue = {name for name in leaving if self.node.now() - self.followers[name].progress_at > 3000}
        return super().replicas_to_wait_for() - overdue


kafka.main(Wrong)
