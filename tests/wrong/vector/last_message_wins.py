# test: use-two  takes over what another replica tells, whatever it holds itself
# next: detect concurrent writes and keep both
# rule: 12
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def take(self, value, time):
        self.versions = [[value, time]]


vector.main(Wrong)
