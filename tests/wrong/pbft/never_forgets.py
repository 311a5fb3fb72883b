# test: checkpoint-log  it keeps everything that was ever prepared
# next: discard old certificates
# rule: 16
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def forget(self, stable):
        pass

    def is_near(self, number):
        return True

    def order(self):
        self.interval, interval = 1000000, self.interval
        super().order()
        self.interval = interval


main(Wrong)
