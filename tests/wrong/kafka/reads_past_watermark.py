# test: isr-watermark  a poll returns entries that are not committed
# next: stop at the high watermark
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
from kafka import Broker, main  # noqa: E402


class Wrong(Broker):
    def poll(self, key, start):
        requests = [entry["request"] for entry in self.log.entries]
        return list(enumerate(request["msg"] for request in requests if request.get("key") == key))[start:]


main(broker=Wrong)
