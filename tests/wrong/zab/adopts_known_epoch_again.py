# test: storm  a delayed new_leader replaces the history of its own epoch
# next: delayed new_leader
# rule: 20, 10 then 31
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/zab/python"))
import zab


class Wrong(zab.Voter):
    def is_newer(self, epoch, last):
        return True


zab.main(voter=Wrong)
