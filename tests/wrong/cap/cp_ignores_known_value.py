# test: quorum-partition  a received copy with the value that the node holds is ignored
# next: was the new copy stored
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cap/python"))
from cap import Cap, Copy, main


class Wrong(Cap):
    def on_cp_write(self, msg):
        """The first round only queries, as in the paper. That alone is correct."""
        own, self.copies["cp"] = self.copies["cp"], Copy()
        super().on_cp_write(msg)
        self.copies["cp"] = own

    def merge(self, register, copy):
        if register != "cp" or copy.writer == self.node.node_id or copy.value != self.copies[register].value:
            super().merge(register, copy)


main(Wrong)
