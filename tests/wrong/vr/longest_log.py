# test: view-logs  the new primary takes the longest log
# next: compare last_normal first
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vr/python"))
import vr


class Wrong(vr.Replica):
    def most_recent(self, offers):
        return max(offers, key=lambda offer: len(offer["log"]))


vr.main(Wrong)
