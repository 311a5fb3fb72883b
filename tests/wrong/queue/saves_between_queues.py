# test: storm  the state is saved after a dead letter has left its queue, and again after it is published
# next: saved in one step
# rule: 22
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/queue/python"))
import broker


class Wrong(broker.Broker):
    def remove(self, subscription, message, why):
        super().remove(subscription, message, why)
        if why == "dead":
            self.save()

    def release(self, subscription, message):
        super().release(subscription, message)
        self.save()


broker.main(Wrong)
