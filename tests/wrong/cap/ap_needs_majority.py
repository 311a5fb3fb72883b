# test: ap-partition  an AP write waits for a majority
# next: without waiting for another node
# rule: 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cap/python"))
from cap import Cap, main


class Wrong(Cap):
    def on_ap_write(self, msg):
        self.exchange(lambda: Cap.on_ap_write(self, msg), lambda: self.refuse(msg))


main(Wrong)
