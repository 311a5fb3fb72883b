# test: ap-garbage  a write's value may have any type
# next: check each field first
# rule: 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cap/python"))
from cap import Cap, main


class Wrong(Cap):
    def validate(self, msg):
        return "value" in msg["body"] or super().validate(msg)


main(Wrong)
