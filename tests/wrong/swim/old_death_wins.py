# test: join-again  "suspected" and "dead" override "alive" even with a lower incarnation
# next: outrank
# rule: 3, 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
import swim


class Wrong(swim.Swim):
    def is_newer(self, what, old):
        return old is None or what > old or what[1] > old[1]


swim.main(Wrong)
