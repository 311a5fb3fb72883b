# test: quorum-partition  a read returns its value although the write-back has failed
# next: before a majority has
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cap/python"))
import cap  # noqa: E402


class Wrong(cap.Cap):
    """Its first exchange only asks, so a value spreads only in the second."""

    def on_cp_read(self, msg):
        self.exchange(lambda: self.write_back(msg), lambda: self.refuse(msg), only_asks=True)

    def write_back(self, msg):
        reply = {"type": "cp_read_ok", "value": self.copies["cp"].value}
        self.exchange(lambda: self.node.reply(msg, reply), lambda: self.node.reply(msg, reply))

    def exchange(self, on_quorum, on_failure, only_asks=False):
        own = self.copies["cp"]
        self.copies["cp"] = cap.Copy() if only_asks else own
        super().exchange(on_quorum, on_failure)
        self.copies["cp"] = own


cap.main(Wrong)
