# test: primary-partition  a node that cannot reach a majority reads its local copy
# next: local copy
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cap/python"))
from cap import Cap, main


class Wrong(Cap):
    def on_cp_read(self, msg):
        def read_locally():
            self.node.reply(msg, {"type": "cp_read_ok", "value": self.copies["cp"].value})
        self.exchange(lambda: self.write_back(msg), read_locally)


main(Wrong)
