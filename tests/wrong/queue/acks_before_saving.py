# test: durable-restart  a published message is saved 10 ms after publish_ok
# next: saved before publish_ok
# rule: 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/queue/python"))
from broker import Broker, main  # noqa: E402


class Wrong(Broker):
    def publish(self, body):
        self.route(body["subject"], body["msg"])
        self.node.timer("flush", 10, self.save)


main(Wrong)
