# test: once-group  a second subscribe replaces the queue
# next: repeated subscribe keep the backlog
# rule: 6 then 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/queue/python"))
from broker import Broker, main  # noqa: E402


class Wrong(Broker):
    def subscribe(self, body):
        self.subscriptions.pop(body["name"], None)
        super().subscribe(body)


main(Wrong)
