# part: once
"""An empty subscription replies with null in both optional fields, as a serialized struct or data class does."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/queue/python"))
from broker import Broker, main  # noqa: E402


class NullFields(Broker):
    def receive(self, body):
        return super().receive(body) or {"id": None, "msg": None}


main(NullFields)
