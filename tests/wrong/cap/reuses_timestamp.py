# test: ap-newest  a second write in the same millisecond replaces the first, under the same timestamp
# next: same millisecond
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cap/python"))
from cap import Cap, Copy, main


class Wrong(Cap):
    def on_ap_write(self, msg):
        if self.validate(msg):
            self.copies["ap"] = Copy(self.node.wall(), self.node.node_id, msg["body"]["value"])
            self.node.reply(msg, {"type": "ap_write_ok"})


main(Wrong)
