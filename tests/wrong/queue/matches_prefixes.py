# test: subject-wildcards  a pattern is a prefix of the string
# next: compare whole tokens
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/queue/python"))
from broker import Broker, main  # noqa: E402


class Wrong(Broker):
    def matches(self, pattern, subject):
        return subject.startswith(pattern.rstrip(".>")) or super().matches(pattern, subject)


main(Wrong)
