# test: storm  after a restart, a node resends only the transfers that have keys
# next: even an empty one
# rule: 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
from shard import Shard, main


class Wrong(Shard):
    restarting = False

    def init(self, msg):
        self.restarting = True
        super().init(msg)
        self.restarting = False

    def hand_over(self, moves):
        if self.restarting:
            homes = {self.home(self.map["now"], key) for key in self.table}
            moves = {(old, new) for old, new in moves if new in homes}
        super().hand_over(moves)


main(Wrong)
