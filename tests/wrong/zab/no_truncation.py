# test: sync-truncate  a follower keeps proposals that the new leader does not have
# next: truncate
# rule: 30
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/zab/python"))
import zab


class Wrong(zab.History):
    def truncate(self, after):
        pass


zab.main(history=Wrong)
