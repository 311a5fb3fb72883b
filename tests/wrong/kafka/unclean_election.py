# test: epoch-unclean  any broker may become leader
# next: outside the ISR may lack
# rule: 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
from kafka import Broker, main  # noqa: E402


class Wrong(Broker):
    def is_eligible(self):
        return self.metadata["leader"] is not None


main(broker=Wrong)
