# test: log-two  each node assigns offsets by itself
# next: Can two nodes assign offsets
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
from kafka import Broker, main  # noqa: E402


class Wrong(Broker):
    def submit(self, request_id, request):
        self.node.reply(self.waiting.pop(request_id)[0], self.state.apply({"time": 0, "request": request}))


main(broker=Wrong)
