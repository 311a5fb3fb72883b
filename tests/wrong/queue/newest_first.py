# test: once-fifo  the queue is a stack
# next: oldest ready message
# rule: 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/queue/python"))
from broker import Broker, main  # noqa: E402


class Wrong(Broker):
    def next_ready(self, subscription):
        return super().next_ready({"queue": subscription["queue"][::-1]})


main(Wrong)
