# test: producer-retry  a delayed copy with an older seq is appended again
# next: after a later seq
# rule: 28
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
from kafka import StateMachine, main  # noqa: E402


class Wrong(StateMachine):
    def send(self, request):
        seq, _ = self.producers.get(request.get("producer"), (-1, -1))
        if "producer" in request and request["seq"] < seq:
            return {"type": "send_ok", "offset": self.append(request)}
        return super().send(request)


main(state=Wrong)
