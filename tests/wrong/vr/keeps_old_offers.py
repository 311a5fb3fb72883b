# test: storm  do_view_change messages are kept when a view change moves on to a higher view
# next: only for this view
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vr/python"))
import vr


class Wrong(vr.Replica):
    def start_view_change(self, view):
        offers = self.offers
        super().start_view_change(view)
        self.offers = offers


vr.main(Wrong)
