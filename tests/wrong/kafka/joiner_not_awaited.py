# test: isr-shrink  the leader waits for a joining follower only after the ISR change is acknowledged
# next: including one that it is adding
# rule: 12, 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
import kafka


class Wrong(kafka.Broker):
    def replicas_to_wait_for(self):
        return set(self.metadata["isr"])


kafka.main(broker=Wrong)
