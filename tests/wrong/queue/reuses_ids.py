# test: durable-restart  IDs start from 1 after a restart
# next: ID counter saved
# rule: 22, 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/queue/python"))
from broker import Broker, main  # noqa: E402


class Wrong(Broker):
    def recover(self, msg):
        super().recover(msg)
        self.last_id = 0


main(Wrong)
