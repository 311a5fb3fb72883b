# test: quorum-partition  ignores the writer when it compares its CP copy with another
# next: same timestamp
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cap/python"))
import cap


class Wrong(cap.Cap):
    def merge(self, register, copy):
        if register == "ap" or copy.time > self.copies["cp"].time:
            super().merge(register, copy)


cap.main(Wrong)
