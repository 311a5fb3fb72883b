# test: credit-align  a held record returns its credit
# next: when it processes a record
# rule: 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/stream/python"))
import stream


class Wrong(stream.Operator):
    def must_hold(self, msg):
        hold = super().must_hold(msg)
        if hold and msg["body"]["type"] == "record":
            self.return_credit(msg["src"])
        return hold


stream.main(operator_class=Wrong)
