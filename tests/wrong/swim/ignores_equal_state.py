# test: storm  an update with a higher incarnation is ignored if its state is the same
# next: outrank
# rule: 18, 12 then 22
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
import swim


class Wrong(swim.Swim):
    def is_newer(self, what, old):
        return old is None or (what > old and what[1] != old[1])


swim.main(Wrong)
