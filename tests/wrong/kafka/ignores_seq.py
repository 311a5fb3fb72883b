# test: producer-retry  a retry is appended again
# next: same producer and seq
# rule: 27
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
from kafka import StateMachine, main  # noqa: E402


class Wrong(StateMachine):
    def send(self, request):
        return {"type": "send_ok", "offset": self.append(request)}


main(state=Wrong)
