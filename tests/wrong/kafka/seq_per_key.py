# test: producer-retry  a producer has a last seq for each key
# next: whatever the key
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
from kafka import StateMachine, main  # noqa: E402


class Wrong(StateMachine):
    def send(self, request):
        if "producer" in request:
            request = {**request, "producer": (request["producer"], request["key"])}
        return super().send(request)


main(state=Wrong)
