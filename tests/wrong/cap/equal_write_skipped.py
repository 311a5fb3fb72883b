# test: ap-newest  a write of the value that the node holds gets no new timestamp
# next: compare the timestamps
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cap/python"))
from cap import Cap, main


class Wrong(Cap):
    def on_ap_write(self, msg):
        if msg["body"].get("value") == self.copies["ap"].value:
            self.node.reply(msg, {"type": "ap_write_ok"})
        else:
            super().on_ap_write(msg)


main(Wrong)
