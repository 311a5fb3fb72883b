# test: quorum-partition  a write is acknowledged although its second exchange has failed
# next: had been seen only at
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cap/python"))
import cap  # noqa: E402


class Wrong(cap.Cap):
    def give_up(self, msg):
        self.node.reply(msg, {"type": "cp_write_ok"})


cap.main(Wrong)
