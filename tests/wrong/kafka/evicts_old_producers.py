# test: producer-retry  the table keeps only the latest 256 producers
# next: Does the table keep them all
# rule: 27
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
import kafka


class Wrong(kafka.StateMachine):
    def send(self, request):
        if len(self.producers) > 256:
            del self.producers[next(iter(self.producers))]
        return super().send(request)


kafka.main(state=Wrong)
