# test: sync-recent  the election ignores the current epoch
# next: by current epoch first
# rule: 10, 28
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/zab/python"))
import zab


class Wrong(zab.Election):
    def better(self, a, b):
        return max(a, b, key=lambda vote: vote[1:])


zab.main(election=Wrong)
