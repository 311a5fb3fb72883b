# test: epoch-diverge  only the length of a log is compared
# next: keep entries from an old epoch
# rule: 24 then 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
from kafka import Broker, main  # noqa: E402


class Wrong(Broker):
    def has_diverged(self, fetch):
        return fetch["end"] > len(self.log)


main(broker=Wrong)
