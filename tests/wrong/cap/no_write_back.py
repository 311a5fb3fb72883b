# test: quorum-slow  a read returns a value that only a minority has
# next: before a majority has it
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cap/python"))
from cap import Cap, main


class Wrong(Cap):
    def write_back(self, msg):
        self.node.reply(msg, {"type": "cp_read_ok", "value": self.copies["cp"].value})


main(Wrong)
