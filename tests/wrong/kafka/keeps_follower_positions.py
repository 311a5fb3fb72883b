# test: epoch-diverge  a leader remembers its followers' positions from an earlier epoch
# next: forget its followers' positions
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
import kafka


class Wrong(kafka.Broker):
    def begin_epoch(self):
        before = self.followers
        super().begin_epoch()
        for name in before.keys() & self.followers.keys():
            self.followers[name].end = before[name].end


kafka.main(broker=Wrong)
