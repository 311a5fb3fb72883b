# test: ap-newest  takes a negative value for a missing one
# next: must not be negative
# rule: 11, 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cap/python"))
import cap


class Wrong(cap.Cap):
    def validate(self, msg):
        if not super().validate(msg):
            return False
        if msg["body"]["value"] < 0:
            self.node.reply_error(msg, 12, "value must not be negative")
        return msg["body"]["value"] >= 0


cap.main(Wrong)
