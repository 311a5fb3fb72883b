# test: quorum-partition  at most 32 reads can be in their first round
# next: 70 requests arrived together
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cap/python"))
from cap import Cap, main


class Wrong(Cap):
    reading = 0

    def on_cp_read(self, msg):
        def release(then):
            self.reading -= 1
            then(msg)
        if self.reading == 32:
            self.refuse(msg)
        else:
            self.reading += 1
            self.exchange(lambda: release(self.write_back), lambda: release(self.refuse))


main(Wrong)
