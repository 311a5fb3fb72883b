# part: producer-retry
"""Answers a delayed copy with send_ok and the only offset that it remembers, that of the producer's latest message."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
from kafka import StateMachine, main  # noqa: E402


class LastOffset(StateMachine):
    def send(self, request):
        seq, offset = self.producers.get(request.get("producer"), (-1, -1))
        if "producer" in request and request["seq"] < seq:
            return {"type": "send_ok", "offset": offset}
        return super().send(request)


main(state=LastOffset)
