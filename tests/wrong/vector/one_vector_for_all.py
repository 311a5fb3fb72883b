# test: use-five  has one vector for all that it shows, and not one for each value
# next: compare the version vectors of
# rule: 12, 11
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def take(self, value, time):
        super().take(value, time)
        all_seen = self.seen()
        self.versions = [[value, all_seen] for value, _ in self.versions]


vector.main(Wrong)
